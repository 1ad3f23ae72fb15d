using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Snapshots;

/// <summary>
/// Removes the snapshots that are older than etcd.snapshots.keepDays, on this machine and on the nodes with copies. The
/// newest valid snapshot in each place stays.
/// </summary>
public static class ExpireEtcdSnapshots
{
    /// <summary>Removes the old snapshots. Without keepDays in the topology it removes nothing.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="folder">The folder on this machine.</param>
    /// <param name="permit">The user's consent.</param>
    /// <param name="progress">Receives the progress of the verification.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <returns>The removed snapshots, and the failures.</returns>
    public static async Task<(IReadOnlyList<EtcdSnapshotFile> Removed, IReadOnlyList<DrException> Failures)> RunAsync(
        DeploymentSession deployment,
        string folder,
        ChangePermit permit,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        if (deployment.Topology.Etcd!.SnapshotKeepDays is not { } days)
        {
            return ([], []);
        }

        // Verification reads every file, so it runs only if a snapshot is old enough. The failures of this first list
        // are ignored: a node that cannot be listed did not receive its copy either, and that was reported.
        var before = Clock.Now - TimeSpan.FromDays(days);
        var (listed, _) = await KeptEtcdSnapshots.ListAsync(deployment, folder, verify: false, progress, cancellation)
            .ConfigureAwait(false);
        if (!listed.Any(file => file.CreatedAt < before))
        {
            return ([], []);
        }

        var (kept, unread) = await KeptEtcdSnapshots.ListAsync(deployment, folder, verify: true, progress, cancellation)
            .ConfigureAwait(false);
        var chosen = SnapshotRetention.Choose(kept, asked: null, before, keepLast: null);
        List<DrException> failures = [.. unread, .. chosen.Failures];
        var removed = new List<EtcdSnapshotFile>();
        foreach (var file in chosen.Removable)
        {
            try
            {
                await RemoveEtcdSnapshot.RunAsync(deployment, file, permit, cancellation).ConfigureAwait(false);
                removed.Add(file);
            }
            catch (DrException failure)
            {
                failures.Add(failure);
            }
        }

        return (removed, failures);
    }
}
