using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>
/// The errors of snapshots and their files. After each of them, there is no file with the final name.
/// </summary>
internal static class SnapshotErrors
{
    private const int NoSpaceLeft = 28;
    private const int QuotaExceeded = 122;
    private const int WindowsDiskFull = unchecked((int)0x80070070);

    /// <error>Neither etcd.snapshots.directory nor -Directory is set.</error>
    public static DrException SnapshotDirectoryUnset() => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Looking for the directory for etcd's snapshots",
        "the topology file does not name one",
        "Set etcd.snapshots.directory there, or use -Directory.");

    /// <error>The snapshot directory does not exist on the management host.</error>
    public static DrException SnapshotDirectoryMissing(string folder) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Looking for the snapshot directory {folder}",
        "there is no such directory on the management host",
        $"Create it (install -d -m 0700 {folder}), or correct etcd.snapshots.directory or -Directory.");

    /// <error>There is not enough disk space for the etcd snapshot.</error>
    public static DrException SnapshotDiskFull(
        EtcdTarget target, string folder, long needed, long free) => DrException.Of(
        DrErrorKind.DiskFull,
        target.Name,
        $"Saving to {folder} on the management host a snapshot taken",
        $"it needs {ByteSize.ToText(needed)}, but only {ByteSize.ToText(free)} are free there",
        "Free some space, remove old snapshots, or use another -Directory.");

    /// <error>The transfer of the etcd snapshot was interrupted. No file was kept.</error>
    public static DrException SnapshotStreamBroken(EtcdTarget target, long received, long? total, DrException cause)
    {
        var size = ByteSize.ToText(received) + (total is { } all ? $" of {ByteSize.ToText(all)}" : "");
        return DrException.Of(
            cause.Kind is DrErrorKind.Remote ? DrErrorKind.Unreachable : cause.Kind,
            target.Name,
            $"Receiving the snapshot from {target.Endpoint}",
            $"the transfer was interrupted after {size}: {EtcdErrors.Innermost(cause.InnerException ?? cause)}",
            "No file was kept. Check with Test-EtcdEndpoint whether the member is up, and try again: if it is not, "
            + "another member is chosen.",
            cause);
    }

    /// <error>The received etcd snapshot does not match the SHA-256 that the member sent.</error>
    public static DrException SnapshotChecksumWrong(
        EtcdTarget target, long size, SnapshotDigest digest) => DrException.Of(
        DrErrorKind.InvalidData,
        target.Name,
        $"Checking the snapshot of {ByteSize.ToText(size)} received from {target.Endpoint}",
        $"its SHA-256 is {digest.Actual}, but the member sent {digest.Expected}",
        "No file was kept. Try again. If the error recurs, check the memory and the storage of the member and of "
        + "the management host.");

    /// <error>The received etcd snapshot has the correct checksum, but its database is invalid.</error>
    public static DrException SnapshotUnsound(EtcdTarget target, string reason) => DrException.Of(
        DrErrorKind.InvalidData,
        target.Name,
        $"Checking the snapshot received from {target.Endpoint}",
        $"its checksum is correct, but {reason}",
        "No file was kept. Take the snapshot from another member with -Endpoint, and check this member's log.");

    /// <error>The etcd snapshot could not be written on the management host.</error>
    public static DrException SnapshotUnwritable(EtcdTarget target, string folder, Exception cause) => DrException.Of(
        cause is UnauthorizedAccessException ? DrErrorKind.Permission : DrErrorKind.Remote,
        target.Name,
        $"Writing to {folder} on the management host a snapshot taken",
        cause.Message,
        "Check that you have write permission there, and that the storage works.",
        cause);

    /// <error>The copy of an etcd snapshot on a node has a wrong SHA-256.</error>
    public static DrException SnapshotCopyWrong(
        string node, string path, string expected, string found) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Verifying the copy {path}",
        $"its SHA-256 is {found}, but that of the snapshot is {expected}",
        "Remove the copy, and do not restore from it. Check the memory and the storage of that node.");

    /// <error>The etcd snapshot file does not exist.</error>
    public static DrException SnapshotFileMissing(string file) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Checking the snapshot {file}",
        "there is no such file",
        "Check the files in its directory.");

    /// <error>The etcd snapshot file cannot be read.</error>
    public static DrException SnapshotFileUnreadable(string file, Exception cause) => DrException.Of(
        DrErrorKind.Permission,
        null,
        $"Reading the snapshot {file}",
        cause.Message,
        "Run as a user with permission to read it. A snapshot file is readable only by its owner.",
        cause);

    /// <summary>True where the disk is full, or the user's quota is used up.</summary>
    public static bool IsDiskFull(IOException error) =>
        error.HResult is NoSpaceLeft or QuotaExceeded or WindowsDiskFull;
}
