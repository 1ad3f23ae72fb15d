using ZabbixDR.Engine.Etcd.Members;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>The errors of planning the repair of etcd's quorum. Nothing was changed then.</summary>
internal static class EtcdRepairErrors
{
    private const string Tried = "Preparing to repair etcd's quorum";

    public static DrException EtcdHasQuorum(IEnumerable<string> healthy) =>
        EtcdHasQuorum(healthy, null, "", "Find out which members have it. Then continue with Resume-DrRun.");

    public static DrException EtcdHasQuorum(IEnumerable<string> healthy, EtcdMember sick)
    {
        var name = QuorumRules.Show(sick);
        return EtcdHasQuorum(
            healthy,
            sick.Node,
            $"; {name} is {(sick.IsLearner ? "a learner" : "a member that did not")}",
            $"Replace that member: first Remove-EtcdMember {name}, then this command again to re-add it.");
    }

    public static DrException EtcdHasQuorum(IEnumerable<string> healthy, IReadOnlyCollection<EtcdHost> missing)
    {
        if (missing.Count == 0)
        {
            return EtcdHasQuorum(healthy, null, ", and no node is missing", "There is nothing to repair.");
        }

        var names = missing.Select(one => $"{one.Name} is missing ({one.Obstacle ?? "left out as requested"})");
        return EtcdHasQuorum(
            healthy, null, $"; {string.Join(", ", names)}", "New, empty hosts are rebuilt with "
                + "Restore-DrSite. For others, run this command again when they can be brought back.");
    }

    /// <error>No etcd member answers, so -Survivor must name one.</error>
    public static DrException EtcdSurvivorUnclear(IEnumerable<EtcdEndpoint> endpoints) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        Tried,
        $"no member answers: {string.Join("; ", endpoints.Select(one => $"{one.Name}: {one.Reason}"))}",
        "Specify the member with the newest data: Repair-EtcdQuorum -Survivor NAME. If no data is left, use "
            + "Restore-EtcdSnapshot.");

    /// <error>Another etcd member has newer data than the named survivor.</error>
    public static DrException EtcdSurvivorNotFreshest(string survivor, EtcdEndpoint fresher) => DrException.Of(
        DrErrorKind.Precondition,
        survivor,
        Tried,
        $"{fresher.Name} has a more recent log (raft index {fresher.RaftIndex})",
        $"Use that member: -Survivor {fresher.Name}.");

    /// <error>The data directory of the surviving etcd member is missing or empty.</error>
    public static DrException EtcdSurvivorHasNoData(string survivor, string path) => DrException.Of(
        DrErrorKind.Precondition,
        survivor,
        Tried,
        $"{path} is missing or empty",
        "Name another survivor. If no data is left, use Restore-EtcdSnapshot.");

    /// <error>A lost etcd member cannot be stopped, and -Fenced does not name it.</error>
    public static DrException EtcdMemberNotFenced(string member, string why) => DrException.Of(
        DrErrorKind.Precondition,
        member,
        Tried,
        $"the run cannot stop {member} ({why}), and -Fenced does not name it. If the lost members come back together, "
            + "they re-form the old cluster, with a quorum, alongside the new one: a split brain",
        "Make sure that it stays off, or that nothing can reach its etcd: power it off, or use a firewall. "
            + $"Then confirm it with -Fenced {member}.");

    /// <error>An etcd member that -Fenced names is still running.</error>
    public static DrException EtcdMemberAnswers(string member, string seen) => DrException.Of(
        DrErrorKind.Precondition,
        member,
        Tried,
        $"-Fenced names {member}, but it is on: {seen}",
        "Power it off, or disconnect it from all other nodes. "
            + "Or make it reachable from the management host, so that the run can stop its etcd.");

    /// <error>-Survivor names no node with the role etcd.</error>
    public static DrException EtcdSurvivorUnknown(string survivor, IEnumerable<string> known) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        Tried,
        $"the topology has no node {survivor} with the role etcd",
        $"It has: {string.Join(", ", known)}.");

    /// <error>It is unknown how etcd is started on the survivor.</error>
    public static DrException EtcdSurvivorUnreadable(EtcdHost survivor) => DrException.Of(
        DrErrorKind.Precondition,
        survivor.Name,
        Tried,
        $"it is unknown how etcd is started on the survivor: {survivor.Obstacle}",
        "Fix that, or name another survivor: -Survivor NAME.");

    /// <error>An etcd member still reports a leader, so the quorum is not lost.</error>
    public static DrException EtcdHasLeader(EtcdEndpoint member) => DrException.Refusal(
        DrErrorKind.Precondition,
        member.Name,
        Tried,
        "it still reports a leader, so a majority is up, although no member answered a read in time",
        "etcd is overloaded, or its disk is slow: see its log.");

    /// <error>etcd has a quorum, so there is none to repair.</error>
    private static DrException EtcdHasQuorum(
        IEnumerable<string> healthy, string? node, string beside, string advice) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        Tried,
        $"etcd has a quorum: {string.Join(", ", healthy)} answered a linearizable read{beside}",
        advice);
}
