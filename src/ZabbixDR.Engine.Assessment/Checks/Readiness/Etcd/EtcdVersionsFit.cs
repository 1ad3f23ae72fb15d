using ZabbixDR.Engine.Etcd;

namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>The versions of etcd and Patroni have no known fault that shows in a repair of the quorum.</summary>
internal sealed class EtcdVersionsFit : StateCheck
{
    private const string Expected = "no known issue";

    public override string Id => "etcd.versions";

    public override string Title => "The versions of etcd and Patroni are suitable for a quorum repair";

    public override string Tries => "Reads the running version from each member of etcd and of Patroni.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology);

    public override StateParts Parts => StateParts.Etcd | StateParts.PatroniCluster;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits)
    {
        var etcd = state.Readings.Etcd.Select(one => one.Endpoint.Version).OfType<string>().Distinct().ToList();
        var patroni = state.Members.Select(member => member.PatroniVersion).OfType<string>().Distinct().ToList();
        var silent = state.Servers.Where(server => server.Patroni is { Status: null, Failure: not null })
            .Select(server => Verdict.Unknown(server.Patroni.Failure!, Expected) with { Node = server.Name });
        var known = etcd.Count == 0 ? [] : Evaluate(etcd, patroni);
        return [.. known, .. Unexamined.EtcdMembers(state, Expected), .. silent];
    }

    internal static IReadOnlyList<DrCheck> Evaluate(IReadOnlyList<string> etcd, IReadOnlyList<string> patroni)
    {
        var actual = string.Join(
            ", ", etcd.Select(version => $"etcd {version}").Concat(patroni.Select(version => $"Patroni {version}")));
        (string? Finding, string Remedy)[] faults =
        [
            (EtcdVersions.LocksOut(etcd, patroni), EtcdVersions.UpgradePatroni),
            (EtcdVersions.LeavesMembers(etcd), EtcdVersions.UpgradeEtcd),
        ];
        var warnings = faults.Where(fault => fault.Finding is not null)
            .Select(fault => Verdict.Warn(null, Expected, actual, fault.Finding!, fault.Remedy));
        return [.. warnings.DefaultIfEmpty(Unreadable([.. etcd, .. patroni]) ?? Verdict.Pass(null, Expected, actual))];
    }

    /// <summary>An error if a version is not a release number; else null.</summary>
    internal static DrCheck? Unreadable(IEnumerable<string> versions) => EtcdVersions.Unreadable(versions) is { } text
        ? Verdict.Unknown(null, $"the version {text} is not a release number", "Install a released version.")
        : null;
}
