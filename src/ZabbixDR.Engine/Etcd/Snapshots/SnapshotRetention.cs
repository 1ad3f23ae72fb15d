using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>
/// The newest valid snapshot stays, both by time and by revision. These may be two files: if a clock was ahead, an old
/// snapshot is the newest by time; if a restore took revisions back, an old snapshot is the newest by revision. A newer
/// file that could not be read stays too, because it may be valid.
/// </summary>
/// <param name="all">The snapshots of all places, verified.</param>
internal sealed class SnapshotRetention(IReadOnlyList<EtcdSnapshotFile> all) : BackupRetention<EtcdSnapshotFile>
{
    protected override Task<List<EtcdSnapshotFile>> FindUsableAsync(
        IEnumerable<EtcdSnapshotFile> place, int count, CancellationToken cancellation) =>
        Task.FromResult(place.Where(file => file.Status == EtcdSnapshotStatus.Valid).ToList());

    protected override IEnumerable<EtcdSnapshotFile> Needed(
        IEnumerable<EtcdSnapshotFile> place, List<EtcdSnapshotFile> usable) =>
    [
        usable.MaxBy(file => file.CreatedAt)!,
        usable.OrderByDescending(Revision).First(),
        .. place.Where(file => file.Status is null && file.CreatedAt >= usable[0].CreatedAt),
    ];

    protected override DrException NoneUsable(string? node, int selected) => SnapshotNoneValid(node, selected);

    protected override DrException NotKept(EtcdSnapshotFile file) => SnapshotNotKept(file);

    // A node reports no revision: it is that of the file with the same name and size on this machine.
    private long? Revision(EtcdSnapshotFile file) => all
        .Where(one => one.Size == file.Size && one.Status == EtcdSnapshotStatus.Valid
            && Path.GetFileName(one.Path) == Path.GetFileName(file.Path))
        .Max(one => one.Revision);

    /// <error>A location has no valid etcd snapshot, so none was removed there.</error>
    private static DrException SnapshotNoneValid(string? node, int selected) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Removing old etcd snapshots",
        $"no snapshot there could be verified as valid; the {selected} selected ones are kept",
        "Check them with Get-EtcdSnapshot -Verify, and take a new one with Save-EtcdSnapshot.");

    /// <error>The etcd snapshot to remove is not in the snapshot directory.</error>
    private static DrException SnapshotNotKept(EtcdSnapshotFile file) => DrException.Of(
        DrErrorKind.NotFound,
        file.Node,
        $"Removing the etcd snapshot {file.Path}",
        "it is not in the snapshot directory there",
        "Give this command the same -Directory as Get-EtcdSnapshot. On nodes, it removes files only in the locations "
        + "that etcd.snapshots names.");
}
