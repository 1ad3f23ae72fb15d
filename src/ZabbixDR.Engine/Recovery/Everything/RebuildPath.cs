using ZabbixDR.Engine.Recovery.Everything.Surviving;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>Finds the path of a rebuild, and whether data that has survived makes the restore unnecessary.</summary>
internal static class RebuildPath
{
    /// <exception cref="DrException">Those of <see cref="FindRecoveryPath"/>.</exception>
    public static async Task<(RecoveryPath Path, string Loss, bool IsUsed)> FindAsync(
        DeploymentSession deployment, RecoverySearch search, SurvivingData? own, CancellationToken cancellation)
    {
        try
        {
            var (path, loss) = await FindRecoveryPath.RunAsync(deployment, search, isArchiving: false, cancellation)
                .ConfigureAwait(false);
            return own?.Continues(path) is true ? (path with { Gap = null }, "", true) : (path, loss.Text, false);
        }
        catch (DrException failure) when (failure.Id == "RecoveryTargetUnreachable")
        {
            // A gap in the archive stops a backup, but not data that is past it.
            if (own is { CanStart: true } && !search.StopsAtGap && await IsPastGapAsync().ConfigureAwait(false)
                is { } path)
            {
                return (path, "", true);
            }

            throw deployment.Topology.PgBackRest!.Repositories.Any(one => one.Type == RepositoryType.S3)
                ? failure.With("-RepositoryTime brings back what was deleted in a bucket with versioning.")
                : failure;
        }

        async Task<RecoveryPath?> IsPastGapAsync()
        {
            var beforeGap = search with { StopsAtGap = true };
            return (await DrException.TryAsync(async () =>
                await FindAsync(deployment, beforeGap, own, cancellation).ConfigureAwait(false) is (var path, _, true)
                    ? path
                    : null).ConfigureAwait(false)).Value;
        }
    }
}
