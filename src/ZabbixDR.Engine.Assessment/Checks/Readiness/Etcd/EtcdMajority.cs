using ZabbixDR.Engine.Etcd.Members;

namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>etcd keeps its quorum if one more member fails. Without a quorum, Patroni demotes the primary.</summary>
internal sealed class EtcdMajority : StateCheck
{
    private const string TooFew = "Add members with Add-EtcdMember: three members survive the loss of one.";
    private const string NotHealthy =
        "Test-EtcdEndpoint shows why members do not answer. Repair-EtcdQuorum replaces lost members.";

    public override string Id => "etcd.majority";

    public override string Title => "etcd survives the loss of one more member";

    public override string Tries =>
        "Performs a linearizable read on each member, and counts those that answer against etcd's own list of voters.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology);

    public override StateParts Parts => StateParts.Etcd | StateParts.Nodes;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) => [OfQuorum(state)];

    private static DrCheck OfQuorum(DeploymentState state)
    {
        var etcd = state.Etcd;
        var (voters, healthy) = (etcd.Voters ?? state.Readings.Etcd.Count, etcd.Healthy.Count);
        var (expected, actual) = ($"at least {(voters / 2) + 2} healthy", $"{healthy} of {voters}");
        var strangers = etcd.Members?.Where(member => member is { Node: null, IsLearner: false }).ToList() ?? [];
        var unread = state.Readings.Etcd.Select(one => one.Members.Unknown).FirstOrDefault(why => why is not null);
        var unconfirmed = etcd.Unconfirmed.Except(etcd.LeftOut).Where(one => one.Endpoint.Version is null).ToList();
        const string OneMore = "if one more member fails, etcd loses its quorum, and Patroni loses the primary";
        return etcd switch
        {
            { HasQuorum: false } => Fail("etcd has no quorum, so Patroni cannot keep a primary", NotHealthy),
            { SecondCluster: [_, ..] rivals } =>
                Fail($"{string.Join(", ", rivals)} are a second cluster", "Run Get-DrScenario."),
            { Alarmed: { } member } => Fail("etcd has an alarm, and refuses writes", member.Reason!),
            { HasQuorum: null } or { Voters: null } => unread is not null
                ? Verdict.Unknown(unread, expected)
                : Verdict.Unknown(null, "no member returns the member list", NotHealthy) with { Expected = expected },
            _ when etcd.Healthy.All(lost => etcd.KeepsQuorum(name => name != lost) is true) =>
                Verdict.Pass(null, expected, actual),
            _ when strangers.Count > 0 => Fail(
                $"{OneMore}: it also counts {string.Join(", ", strangers.Select(QuorumRules.Show))}",
                "Add the member to the topology file if it is running, or remove it with Remove-EtcdMember."),
            _ when unconfirmed is [var late, ..] && healthy + unconfirmed.Count >= (voters / 2) + 2 =>
                Verdict.Unknown(null, $"{late}: {late.Endpoint.Reason}", NotHealthy) with { Expected = expected },
            _ => Fail(OneMore, voters < 3 && etcd.LeftOut.Count == 0 ? TooFew : NotHealthy),
        };

        DrCheck Fail(string finding, string remedy) => Verdict.Fail(null, expected, actual, finding, remedy);
    }
}
