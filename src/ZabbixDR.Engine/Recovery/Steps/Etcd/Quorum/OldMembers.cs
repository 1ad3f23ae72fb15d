using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Fences;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>How a run treats the members of an etcd cluster that has lost its quorum.</summary>
internal static class OldMembers
{
    private const string MayMeet =
        "If lost members meet again, they form the old cluster with its quorum, beside the new one: a split brain.";

    /// <summary>Stops a member's etcd, and keeps it stopped.</summary>
    // Without a quorum, requests of Patroni never end, and etcd waits for them when it stops: up to 90 s (3.5.16).
    public static FenceUnit Fence(INode node, string unit, string run, string why = MayMeet) => FenceUnit.Plan(
        node,
        unit,
        run,
        why,
        "its data belongs to the old cluster, which was replaced.",
        "start it only if you abandon the new cluster").OrKill();

    // etcd reads its data when it starts, and a new member copies it over the network: one second per megabyte.
    public static TimeSpan Limit(long size) => TimeSpan.FromMinutes(10) + TimeSpan.FromSeconds(size >> 20);

    /// <summary>The warning about a member that does not come back in this run.</summary>
    public static string WarnOfLeftOut(EtcdHost node)
    {
        var reason = node.Obstacle is null ? "" : $" ({node.Obstacle})";
        return node.Answers
            ? $"{node.Name} stays out of etcd{reason}, and is fenced. "
                + "Run Repair-EtcdQuorum again to bring it back when that is possible."
            : $"{node.Name} stays out of etcd. Two old members must never run together: "
                + "start its host, stop its etcd, and run Repair-EtcdQuorum again, which moves its data aside.";
    }
}
