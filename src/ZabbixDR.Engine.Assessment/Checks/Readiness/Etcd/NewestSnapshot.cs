using ZabbixDR.Engine.Etcd.Snapshots;

namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>The newest snapshot file of this machine with a correct checksum.</summary>
/// <param name="Directory">The directory of the snapshots.</param>
/// <param name="Name">The name of the file; null if there is none.</param>
/// <param name="SavedAt">When it was written; null if there is none.</param>
/// <param name="Damaged">What is wrong with a newer file; null if there is none.</param>
internal sealed record NewestSnapshot(string Directory, string? Name, DateTimeOffset? SavedAt, string? Damaged)
{
    /// <summary>Finds it.</summary>
    public static async Task<NewestSnapshot> ReadAsync(DrTopology topology, CancellationToken cancellation)
    {
        var directory = topology.Etcd!.SnapshotDirectory!;
        string? damaged = null;
        foreach (var file in EtcdSnapshotAge.NewestFirst(directory))
        {
            var snapshot = await SnapshotFile.CheckAsync(file.FullName, cancellation).ConfigureAwait(false);
            if (snapshot.Status == EtcdSnapshotStatus.Valid)
            {
                return new NewestSnapshot(directory, file.Name, file.LastWriteTimeUtc, damaged);
            }

            damaged ??= $"{file.Name} is newer and damaged ({snapshot.Status}): {snapshot.Reason}";
        }

        return new NewestSnapshot(directory, null, null, damaged);
    }
}
