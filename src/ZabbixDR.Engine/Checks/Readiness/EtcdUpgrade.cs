using ZabbixDR.Engine.Etcd.Members;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>No member has a version that forgets promotions of learners. An upgrade to etcd 3.6 would fail.</summary>
internal sealed class EtcdUpgrade : ICheck
{
    private const string Expected = "3.5.20 or later, or 3.4";

    public string Id => "etcd.upgrade";

    public string Title => "etcd can be upgraded to 3.6";

    public string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var endpoints = await context.EtcdAsync(cancellation).ConfigureAwait(false);
        return [Judge([.. endpoints.Select(endpoint => endpoint.Version).OfType<string>().Distinct()])];
    }

    internal static DrCheck Judge(IReadOnlyList<string> versions)
    {
        if (versions.Count == 0)
        {
            return Verdict.Unknown(null, "no member reports its version", "See Test-EtcdEndpoint.") with
            {
                Expected = Expected,
            };
        }

        var actual = string.Join(", ", versions);
        return LearnerPromotions.Finding(versions) is { } finding
            ? Verdict.Warn(null, Expected, actual, finding, LearnerPromotions.Remedy)
            : Verdict.Pass(null, Expected, actual);
    }
}
