using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>
/// Checks that each lost member will stay stopped: either the run stops it, or the operator has fenced it. Evidence
/// against the operator's word is an error.
/// </summary>
internal static class EtcdRepairFences
{
    /// <summary>Checks all lost members.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="fenced">The members and sites that the operator has fenced.</param>
    /// <param name="lost">The topology's nodes without the survivor.</param>
    /// <param name="list">The survivor's list of members; null if it does not answer.</param>
    /// <param name="endpoints">The state of the members, as seen from this machine.</param>
    /// <param name="known">Nodes that are known to be off. They are not tried again.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <returns>The members that the operator has fenced.</returns>
    /// <exception cref="DrException">
    /// <c>FencedUnknown</c>, <c>EtcdMemberNotFenced</c>, <c>EtcdMemberAnswers</c>.
    /// </exception>
    public static async Task<IReadOnlyCollection<FencedMember>> RequireAsync(
        DeploymentSession deployment,
        IReadOnlyCollection<string> fenced,
        IReadOnlyCollection<EtcdNodeFound> lost,
        EtcdMemberList? list,
        EtcdEndpoint[] endpoints,
        IReadOnlyCollection<INode> known,
        CancellationToken cancellation)
    {
        // The run cannot stop a member that is not in the topology either.
        List<EtcdMember> strangers = [.. list?.Members.Where(member => member.Node is null) ?? []];
        List<EtcdNodeFound> silent = [.. lost.Where(one => !one.Answers)];
        string[] names =
        [
            .. lost.Select(one => one.Name),
            .. strangers.Select(QuorumRules.Show),
            .. deployment.Topology.Sites.Select(site => site.Name),
        ];
        if (fenced.FirstOrDefault(name => !names.Any(known => IsSame(known, name))) is { } unknown)
        {
            throw FencedNodes.FencedUnknown(unknown, names);
        }

        if (silent.Find(one => !IsFenced(one.Name) && !IsFenced(one.Node.Definition.Site)) is { } open)
        {
            throw EtcdRepairErrors.EtcdMemberNotFenced(open.Name, "it does not answer");
        }

        if (strangers.Find(member => !IsFenced(QuorumRules.Show(member))) is { } stranger)
        {
            throw EtcdRepairErrors.EtcdMemberNotFenced(QuorumRules.Show(stranger), "the topology has no such node");
        }

        var reached = endpoints.Where(one => one.State != EtcdEndpointState.Unreachable);
        if (reached.FirstOrDefault(one => silent.Exists(node => node.Name == one.Name)) is { } running)
        {
            var seen = $"the management host reaches {running.Endpoint.Authority}";
            throw EtcdRepairErrors.EtcdMemberAnswers(running.Name, seen);
        }

        FencedMember[] off =
        [
            .. silent.Select(one => FencedMember.Of(deployment.Topology, one.Node.Definition, list?.Find(one.Name))),
            .. strangers.Select(member => FencedMember.Of(deployment.Topology, null, member)),
        ];
        FencedMember[] unproven = [.. off.Where(member => !known.Any(node => node.Name == member.Name))];
        var answer = unproven.Length == 0
            ? null
            : await FencedMember.FindAnswerAsync(deployment, unproven, cancellation).ConfigureAwait(false);
        return answer is var (name, evidence) ? throw EtcdRepairErrors.EtcdMemberAnswers(name, evidence) : off;

        bool IsFenced(string name) => fenced.Any(one => IsSame(one, name));
    }

    private static bool IsSame(string one, string other) =>
        string.Equals(one, other, StringComparison.OrdinalIgnoreCase);
}
