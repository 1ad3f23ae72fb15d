using ZabbixDR.Engine.Recovery.Steps.Patroni;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>The errors of planning a restore of etcd, where nothing was changed yet, and those of its run.</summary>
internal static class EtcdRestoreErrors
{
    /// <error>The etcd snapshot is damaged or has no checksum.</error>
    public static DrException SnapshotNotRestorable(EtcdSnapshotCheck check) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Checking the snapshot {check.Path}",
        $"it is {check.Status}: {check.Reason}",
        check.Status == EtcdSnapshotStatus.ChecksumMissing
            ? "Choose another snapshot file: Get-EtcdSnapshot -Verify. If there is none, -Force restores this one."
            : "Get-EtcdSnapshot -Verify shows which snapshots are valid.");

    /// <error>A member's initial-cluster lists different members than the topology.</error>
    public static DrException EtcdMembersDiffer(MemberToRestore member, string names) => DrException.Of(
        DrErrorKind.Precondition,
        member.Node.Name,
        "Comparing the members",
        $"its initial-cluster names {string.Join(", ", member.Config.MemberNames)}, and the topology has {names}",
        "The restored cluster will have exactly these members. "
            + "First make the topology and initial-cluster on every member agree.");

    /// <error>The member lacks etcdutl or etcdctl, which the restore needs.</error>
    public static DrException EtcdToolMissing(INode node, string[] programs) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        $"Looking for {string.Join(" or ", programs)}",
        $"{(programs.Length == 1 ? "it is not" : "neither is")} on the PATH",
        "Install one of the same version as etcd (Debian: etcd-client). Since 3.6, only etcdutl restores.");

    /// <error>etcd's member directory is a mount point and cannot be renamed.</error>
    public static DrException EtcdDataIsMountPoint(MemberToRestore member) => DrException.Of(
        DrErrorKind.Precondition,
        member.Node.Name,
        $"Checking {member.Config.DataDirectory}/member",
        "it is a mount point and cannot be renamed",
        "Mount the disk at the data directory itself, or above it.");

    /// <error>Patroni holds a watchdog, which would reset the node while Patroni is frozen.</error>
    public static DrException WatchdogArmed(INode node, string device) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        "Checking that Patroni can be frozen safely",
        $"it holds {device}. A frozen Patroni does not feed the watchdog, which would then reset the node",
        "For the duration of the restore, set watchdog.mode to off in Patroni's configuration and reload it.");

    /// <error>An etcd member has too little disk space for the recovery.</error>
    public static DrException EtcdRoomMissing(string node, string directory, long needed, long free, string purpose) =>
        DrException.Refusal(
            DrErrorKind.DiskFull,
            node,
            $"Checking the free space in {directory}",
            $"{ByteSize.ToText(free)} are free, and {ByteSize.ToText(needed)} are needed for {purpose}",
            "Free up disk space.");

    /// <error>No server accepts writes, and one that may be the primary is still starting.</error>
    public static DrException ServerStarting(PatroniToReplace server) => DrException.Of(
        DrErrorKind.Busy,
        server.Node.Name,
        "Choosing the primary",
        $"no server takes writes, and PostgreSQL on {server.Node.Name} {server.Evidence}. "
            + "It may have been the primary, and may take writes soon",
        $"Wait until it has started. If it does not start, stop {server.Unit} there. "
            + "Another server then becomes the primary, and changes that only this one has may be lost.");

    /// <error>No PostgreSQL answers, and the data of no server can be read.</error>
    public static DrException PostgresUnknown() => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Choosing the primary",
        "no PostgreSQL answers, and the control file of no server can be read",
        "Check that the servers' disks are mounted. "
            + "If their data is lost too, Get-DrScenario shows which recovery to use.");

    /// <summary>The error if another server has become the primary since the plan was made.</summary>
    /// <param name="first">The primary of the plan.</param>
    /// <param name="found">What the servers are now.</param>
    /// <param name="advice">What to do; null for a way back.</param>
    /// <error>The primary changed after the plan was made.</error>
    public static DrException PrimaryMoved(string first, string found, string? advice = null) => DrException.Of(
        DrErrorKind.Precondition,
        first,
        "Checking that the primary is still the one in the plan",
        $"{found}; the plan makes {first} the leader",
        advice ?? "Roll the run back, and start again. "
            + "The undo makes the server that takes writes now the leader, or else the one with the newest data. "
            + $"If this run is an undo itself, abandon it with {RunCommands.Abandon(null)}, and start another.");
}
