using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>The errors of planning a point-in-time recovery.</summary>
internal static class PointInTimeErrors
{
    private const string Tried = "Planning a point-in-time recovery";
    /// <error>The data directory cannot be renamed as a whole. The recovery needs -InPlace.</error>
    public static DrException DataDirectoryUnfit(ServerToRecover server, string why) => DrException.Refusal(
        DrErrorKind.Precondition,
        server.Node.Name,
        $"Checking {server.DataDirectory}",
        why,
        "The recovery keeps the current data by renaming its directory. Here that is impossible, or would leave the "
            + "data incomplete. Recover over the current data with -InPlace, or on another server, if there is one, "
            + "with -Node.");

    /// <error>A link in the data directory's path points to a folder of another user.</error>
    public static DrException DataDirectoryForeign(INode node, string data, string folder, string user) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            node.Name,
            $"Checking {data}",
            $"a link in the path points to {folder}, which does not belong to {user}",
            $"Correct the link, or create the data directory there for {user}.");

    /// <error>The node has too little disk space for the restored copy of the database.</error>
    public static DrException DataRoomMissing(ServerToRecover server, long needed, long free) => DrException.Refusal(
        DrErrorKind.DiskFull,
        server.Node.Name,
        $"Checking the free space beside {server.DataDirectory}",
        $"the restored data needs {ByteSize.ToText(needed)} beside what is there now, "
            + $"and {ByteSize.ToText(free)} is free",
        "Free up disk space there, or recover over the current data with -InPlace. If another server has enough space, "
            + "you can name it with -Node.");

    /// <error>The user declined the cutover to the recovered data.</error>
    public static DrException ExchangeDeclined(string? node, string what) =>
        DrException.Of(
            DrErrorKind.Precondition, node, what, "you answered No", "The service is running as before.");

    /// <error>The restored copy was removed, because it took disk space that the service needs.</error>
    public static DrException CopyTooLarge(string? node, string what, FreeSpace leaves) => DrException.Of(
        DrErrorKind.DiskFull,
        node,
        what,
        $"it was stopped, and its files removed: less than {ByteSize.ToText(leaves.Bytes)} was free in "
            + $"{leaves.Folder}, which the running service needs",
        "The service is running as before. Free up disk space there, or recover over the current data with -InPlace. "
            + "If another server has enough space, you can name it with -Node.");

    /// <error>A server does not answer, and -Fenced does not name it.</error>
    public static DrException ServerNotFenced(DrException silent) => DrException.Refusal(
        silent.Kind,
        silent.Node,
        Tried,
        $"{silent.Finding}. It could still write, or come back with the data that must be undone",
        "If its site is lost, power off its host or disconnect it, and confirm this with -Fenced and its name "
            + "or site. The recovery then continues without it.",
        silent);

    /// <error>No server accepts writes, so -Node must name the one to recover.</error>
    public static DrException PrimaryUnknown(IEnumerable<string> servers) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        Tried,
        $"no server takes writes ({string.Join("; ", servers)}), so it is unclear which server to recover",
        "Name one of these with -Node: the last primary, if it is listed and its disk is intact.");

    /// <error>Patroni is paused, and the recovery needs it to act.</error>
    public static DrException ClusterPaused() => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Checking Patroni",
        "Patroni is paused, and would neither promote a server nor build a replica",
        "Run Resume-PatroniCluster first.")
        .Advising(RepairCmdlets.ResumeCluster);

    /// <error>The target time is in the future.</error>
    public static DrException TargetInFuture(RecoveryTarget target) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        $"Finding a recovery path to {target}",
        "that time is in the future",
        "Check the time and its offset.");

    /// <error>The node does not have the role postgres.</error>
    public static DrException NotAServer(string node) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        node,
        "Planning the restore",
        "the node does not have the role postgres in the topology",
        "Name a node that has it.");
}
