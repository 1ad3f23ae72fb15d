namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>
/// Chooses the snapshots to remove. Each location is treated by itself, since the other ones may be out of reach when a
/// snapshot is needed. The newest valid snapshot stays, both by time and by revision. These may be two files: if a
/// clock was ahead, an old snapshot is the newest by time; if a restore took revisions back, an old snapshot is the
/// newest by revision.
/// </summary>
public static class SnapshotRetention
{
    /// <summary>Applies the rules.</summary>
    /// <param name="kept">All snapshots, verified.</param>
    /// <param name="asked">The snapshots to consider; null for all.</param>
    /// <param name="before">Removes only snapshots older than this; null for any age.</param>
    /// <param name="keepLast">
    /// How many of the newest valid snapshots stay, with all files that are newer than the last of them; null for no
    /// such rule.
    /// </param>
    /// <returns>The snapshots to remove, the oldest first, and why other selected files stay.</returns>
    public static SnapshotRetentionResult Choose(
        IReadOnlyCollection<EtcdSnapshotFile> kept,
        IReadOnlyCollection<EtcdSnapshotFile>? asked,
        DateTimeOffset? before,
        int? keepLast)
    {
        var removable = new List<EtcdSnapshotFile>();
        var failures = new List<DrException>();
        var spared = new List<EtcdSnapshotFile>();
        foreach (var location in kept.GroupBy(file => file.Node))
        {
            var valid = location.Where(file => file.Status == EtcdSnapshotStatus.Valid)
                .OrderByDescending(file => file.CreatedAt)
                .ThenByDescending(file => file.Path, StringComparer.Ordinal).ToList();
            var selected = location.Where(file => asked is null || asked.Any(one => IsSame(one, file)))
                .Where(file => before is null || file.CreatedAt < before)
                .Where(file => keepLast is not { } count
                    || (valid.Count >= count && file.CreatedAt < valid[count - 1].CreatedAt))
                .OrderBy(file => file.CreatedAt)
                .ToList();
            if (selected.Count == 0)
            {
                continue;
            }

            if (valid.Count == 0)
            {
                failures.Add(SnapshotNoneValid(location.Key, selected.Count));
            }
            else
            {
                var latest = valid.OrderByDescending(file => Revision(file, kept)).First();
                List<EtcdSnapshotFile> newest = [valid[0], latest];
                removable.AddRange(selected.Except(newest));
                spared.AddRange(selected.Intersect(newest));
            }
        }

        failures.AddRange(asked?.Where(one => !kept.Any(file => IsSame(one, file))).Select(SnapshotNotKept) ?? []);
        return new SnapshotRetentionResult(removable, spared, failures);
    }

    // A node reports no revision: it is that of the file with the same name and size on this machine.
    private static long? Revision(EtcdSnapshotFile file, IEnumerable<EtcdSnapshotFile> kept) => kept
        .Where(one => one.Size == file.Size && one.Status == EtcdSnapshotStatus.Valid
            && Path.GetFileName(one.Path) == Path.GetFileName(file.Path))
        .Max(one => one.Revision);

    private static bool IsSame(EtcdSnapshotFile one, EtcdSnapshotFile other) =>
        one.Node == other.Node && one.Path == other.Path;

    /// <error>A place has no valid etcd snapshot, so none was removed there.</error>
    private static DrException SnapshotNoneValid(string? node, int selected) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Removing old etcd snapshots",
        $"no snapshot there could be verified as valid; the {selected} selected ones stay",
        "Check them with Get-EtcdSnapshot -Verify, and take a new one with Save-EtcdSnapshot.");

    /// <error>The etcd snapshot to remove is not in the snapshot directory.</error>
    private static DrException SnapshotNotKept(EtcdSnapshotFile file) => DrException.Of(
        DrErrorKind.NotFound,
        file.Node,
        $"Removing the etcd snapshot {file.Path}",
        "it is not in the snapshot directory there",
        "Give this command the same -Directory as Get-EtcdSnapshot. On nodes, it removes files only in the places "
        + "that etcd.snapshots names.");
}
