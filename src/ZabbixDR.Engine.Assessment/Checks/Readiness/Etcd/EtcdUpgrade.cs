using ZabbixDR.Engine.Etcd.Members;

namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>No member has a version that forgets promotions of learners. An upgrade to etcd 3.6 would fail.</summary>
internal sealed class EtcdUpgrade : StateCheck
{
    private const string Expected = "3.5.20 or later, or 3.4";

    public override string Id => "etcd.upgrade";

    public override string Title => "etcd can be upgraded to 3.6";

    public override string Tries => "Reads the running version from each member.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology);

    public override StateParts Parts => StateParts.Etcd;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits)
    {
        var versions = state.Readings.Etcd.Select(one => one.Endpoint.Version).OfType<string>().Distinct().ToList();
        var unknown = Unexamined.EtcdMembers(state, Expected);
        return versions.Count == 0 ? unknown : unknown.Prepend(Evaluate(versions));
    }

    internal static DrCheck Evaluate(IReadOnlyList<string> versions)
    {
        var actual = string.Join(", ", versions);
        return LearnerPromotions.Finding(versions) is { } finding
            ? Verdict.Warn(null, Expected, actual, finding, LearnerPromotions.Remedy)
            : EtcdVersionsFit.Unreadable(versions) ?? Verdict.Pass(null, Expected, actual);
    }
}
