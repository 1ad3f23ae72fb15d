using ZabbixDR.Engine.Etcd;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The versions of etcd and Patroni have no known fault that shows in a repair of the quorum.</summary>
internal sealed class EtcdVersionsFit : ICheck
{
    private const string Expected = "no known fault";

    public string Id => "etcd.versions";

    public string Title => "The versions of etcd and Patroni suit a repair of the quorum";

    public string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var endpoints = await context.EtcdAsync(cancellation).ConfigureAwait(false);
        var servers = context.Deployment.Topology.Patroni is null
            ? []
            : (await context.ClusterAsync(cancellation).ConfigureAwait(false)).Members;
        return Judge(
            [.. endpoints.Select(endpoint => endpoint.Version).OfType<string>().Distinct()],
            [.. servers.Select(server => server.PatroniVersion).OfType<string>().Distinct()]);
    }

    internal static IReadOnlyList<DrCheck> Judge(IReadOnlyList<string> etcd, IReadOnlyList<string> patroni)
    {
        if (etcd.Count == 0)
        {
            var unknown = Verdict.Unknown(null, "no member reports its version", "See Test-EtcdEndpoint.");
            return [unknown with { Expected = Expected }];
        }

        var actual = string.Join(
            ", ", etcd.Select(version => $"etcd {version}").Concat(patroni.Select(version => $"Patroni {version}")));
        (string? Finding, string Remedy)[] faults =
        [
            (EtcdVersions.LocksOut(etcd, patroni), EtcdVersions.UpgradePatroni),
            (EtcdVersions.LeavesMembers(etcd), EtcdVersions.UpgradeEtcd),
        ];
        var warnings = faults.Where(fault => fault.Finding is not null)
            .Select(fault => Verdict.Warn(null, Expected, actual, fault.Finding!, fault.Remedy));
        return [.. warnings.DefaultIfEmpty(Verdict.Pass(null, Expected, actual))];
    }
}
