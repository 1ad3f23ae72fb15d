using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>
/// Checks that each lost member will stay stopped: either the run stops it, or the operator has fenced it. Evidence
/// against the operator's word is an error.
/// </summary>
internal static class EtcdRepairFences
{
    /// <summary>Checks all lost members.</summary>
    /// <param name="facts">The further facts.</param>
    /// <param name="lost">The topology's nodes without the survivor.</param>
    /// <param name="fenced">The members and sites that the operator has fenced.</param>
    /// <returns>The members that the operator has fenced.</returns>
    /// <exception cref="DrException">
    /// <c>FencedUnknown</c>, <c>EtcdMemberNotFenced</c>, <c>EtcdMemberAnswers</c>.
    /// </exception>
    public static IReadOnlyList<FencedMember> Require(
        DeploymentState state, QuorumFacts facts, IReadOnlyList<EtcdHost> lost, IReadOnlyCollection<string> fenced)
    {
        var (topology, members) = (state.Topology, facts.Members ?? []);

        // The run cannot stop a member that is not in the topology either.
        List<EtcdMember> unknownMembers = [.. members.Where(member => member.Node is null)];
        List<EtcdHost> silent = [.. lost.Where(one => !one.Answers)];
        string[] names =
        [
            .. lost.Select(one => one.Name),
            .. unknownMembers.Select(QuorumRules.Show),
            .. topology.Sites.Select(site => site.Name),
        ];
        if (fenced.FirstOrDefault(name => !names.Any(known => IsSame(known, name))) is { } unknown)
        {
            throw FencedNodes.FencedUnknown(unknown, names);
        }

        if (silent.Find(one => !IsFenced(one.Name) && !IsFenced(one.Node.Definition.Site)) is { } open)
        {
            throw EtcdRepairErrors.EtcdMemberNotFenced(open.Name, "it does not answer");
        }

        if (unknownMembers.Find(member => !IsFenced(QuorumRules.Show(member))) is { } unnamed)
        {
            throw EtcdRepairErrors.EtcdMemberNotFenced(QuorumRules.Show(unnamed), "the topology has no such node");
        }

        var reached = state.EtcdEndpoints().Where(one => one.State != EtcdEndpointState.Unreachable);
        if (reached.FirstOrDefault(one => silent.Exists(node => node.Name == one.Name)) is { } running)
        {
            var seen = $"the management host reaches {running.Endpoint.Authority}";
            throw EtcdRepairErrors.EtcdMemberAnswers(running.Name, seen);
        }

        if (facts.FencedAnswer is var (answering, evidence))
        {
            throw EtcdRepairErrors.EtcdMemberAnswers(answering, evidence);
        }

        if (silent.Find(one => one.Failure is { MayBeOff: false }) is { } slow)
        {
            throw EtcdRepairErrors.EtcdMemberAnswers(slow.Name, FencedNodes.DescribeReached(slow.Failure));
        }

        return
        [
            .. silent.Select(host => FencedMember.Of(topology, host.Node.Definition, MemberOn(host))),
            .. unknownMembers.Select(member => FencedMember.Of(topology, null, member)),
        ];

        EtcdMember? MemberOn(EtcdHost host) => members.FirstOrDefault(member => member.Node == host.Name);

        bool IsFenced(string name) => fenced.Any(one => IsSame(one, name));
    }

    private static bool IsSame(string one, string other) =>
        string.Equals(one, other, StringComparison.OrdinalIgnoreCase);
}
