using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>How a run treats the members of an etcd cluster that has lost its quorum.</summary>
internal static class OldMembers
{
    private const string MayMeet =
        "If the lost members reconnect, they re-form the old cluster, with a quorum, "
        + "alongside the new one: a split brain.";

    /// <summary>Stops a member's etcd, and keeps it stopped.</summary>
    // Without a quorum, requests of Patroni never end, and etcd waits for them when it stops: up to 90 s (3.5.16).
    public static FenceUnit Fence(INode node, string unit, string run, string why = MayMeet) => FenceUnit.Plan(
        node,
        unit,
        run,
        why,
        "its data belongs to the old cluster, which was replaced.",
        "start it only if you abandon the new cluster").OrKill();

    /// <summary>A blocked member must not start once another cluster has replaced its own.</summary>
    public static LeftData? DataLeftBy(RunHistory history) =>
        history.PastReturn is not null || !history.Plan.Steps.OfType<ForceNewCluster>().Any()
            ? new(history, LeftDataKind.Outdated)
            : null;

    // etcd reads its data when it starts, and a new member copies it over the network: one second per megabyte.
    public static TimeSpan Limit(long size) => TimeSpan.FromMinutes(10) + TimeSpan.FromSeconds(size >> 20);

    /// <summary>How to bring back the members that do not come back in this run.</summary>
    public static IEnumerable<string> ToBringBack(IEnumerable<EtcdHost> members) =>
        NameList.ByText(members.Select(member => ((string?)member.Name, Advice(member))));

    private static string Advice(EtcdHost node)
    {
        var reason = node.Obstacle is null ? "" : $" ({node.Obstacle})";
        return node.Answers
            ? $"left out of etcd{reason}, and blocked from starting. Run Repair-EtcdQuorum when it can rejoin, or "
                + "Restore-DrSite if it is a new host."
            : "left out of etcd. Two old members must never run together: start one host at a time, and stop its "
                + "etcd. Then run Repair-EtcdQuorum, which moves the old data aside.";
    }
}
