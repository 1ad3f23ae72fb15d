using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdQuorum;

/// <summary>
/// Plans for the loss of a site that is still there, to be read beforehand. They have the steps of the repair, with the
/// settings that the members have now.
/// </summary>
internal static class SiteLossPlan
{
    /// <summary>Whether etcd loses its quorum together with a site.</summary>
    public static bool TakesQuorum(DrTopology topology, string site)
    {
        var members = topology.NodesWith(NodeRole.Etcd).ToList();
        return members.Count(member => member.Site != site) <= members.Count / 2;
    }

    /// <summary>Whether a node is lost with a site or node of that name.</summary>
    public static bool IsLost(DrTopologyNode node, string lost) => node.Site == lost || node.Name == lost;

    /// <summary>A lost site or node, as a message names it.</summary>
    public static string Describe(DrTopology topology, string lost) =>
        topology.Sites.Any(site => site.Name == lost) ? $"site {lost}" : lost;

    /// <summary>Plans the repair of the quorum by the members of the other sites.</summary>
    /// <exception cref="DrException">No member of another site can be the survivor now.</exception>
    public static Task<DrPlan> RepairAsync(
        DeploymentSession deployment, string site, CancellationToken cancellation) =>
        RepairAsync(
            deployment, site, RunIdentity.NewId(Clock.Now), survivorOnly: false, cancellation);

    /// <summary>Plans it for a lost site or node, with or without the return of the other members.</summary>
    public static async Task<DrPlan> RepairAsync(
        DeploymentSession deployment, string lost, string run, bool survivorOnly, CancellationToken cancellation)
    {
        var left = await FindAsync(deployment, node => !IsLost(node, lost), run, cancellation).ConfigureAwait(false);
        var survivor = left.Find(one => one.Member is not null)
            ?? throw NoSurvivor(Describe(deployment.Topology, lost), left);
        var size = await survivor.Member!.RequireRoomAsync(cancellation).ConfigureAwait(false);
        var topology = deployment.Topology;
        List<FencedMember> off =
        [
            .. topology.NodesWith(NodeRole.Etcd).Where(node => IsLost(node, lost))
                .Select(node => FencedMember.Of(topology, node, member: null)),
        ];
        List<EtcdNodeFound> others = [.. left.Where(one => one != survivor)];
        List<MemberToRejoin> returning =
            survivorOnly ? [] : [.. others.Select(one => one.Member).OfType<MemberToRejoin>()];
        var steps = EtcdRepairPlan.Steps(deployment, run, survivor.Member, size, 0, others, off, returning);
        var request = new EtcdRepairRequest(survivor.Name, [lost], survivorOnly);
        return NewPlan.Of(deployment, run, request, $"Make {survivor.Name} etcd's only member", steps) with
        {
            Observed =
            [
                new("assumed", $"{Describe(topology, lost)} is lost, and you keep its hosts off"),
                new("survivor", $"{survivor.Name}, {survivor.Member.Config.DataDirectory}"),
            ],
        };
    }

    private static async Task<List<EtcdNodeFound>> FindAsync(
        DeploymentSession deployment, Predicate<DrTopologyNode> isAsked, string run, CancellationToken cancellation)
    {
        var nodes = deployment.Nodes.With(NodeRole.Etcd).Where(node => isAsked(node.Definition));
        return
        [
            .. await Task.WhenAll(nodes.Select(node => EtcdNodeFound.LookAsync(deployment, node, run, cancellation)))
                .ConfigureAwait(false),
        ];
    }

    /// <error>No usable etcd member would be left after the loss of the site.</error>
    private static DrException NoSurvivor(string lost, List<EtcdNodeFound> left) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Planning for the loss of {lost}",
        left.Count == 0
            ? "no other site has a member of etcd"
            : string.Join("; ", left.Select(one => $"{one.Name}: {one.Obstacle}")),
        "Without a member of etcd at another site, etcd has to be bootstrapped again from a snapshot.");
}
