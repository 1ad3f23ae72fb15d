namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>The result of the retention rules.</summary>
/// <param name="Removable">The snapshots to remove, the oldest first in each location.</param>
/// <param name="Spared">
/// The selected snapshots that stay because they are the newest valid one of their location, by time or by revision.
/// </param>
/// <param name="Failures">Why no snapshot is removed in a location, and the selected files that are not there.</param>
public sealed record SnapshotRetentionResult(
    IReadOnlyList<EtcdSnapshotFile> Removable,
    IReadOnlyList<EtcdSnapshotFile> Spared,
    IReadOnlyList<DrException> Failures);
