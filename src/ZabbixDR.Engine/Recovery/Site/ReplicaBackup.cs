using System.Globalization;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>
/// The backup set from which Patroni builds a replica with pgBackRest: the newest one. A set that ended after the
/// primary had left its timeline, as after a point-in-time recovery, gives a server that never starts: "requested
/// timeline is not a child of this server's history". Patroni tries it again and again, and never the next method.
/// </summary>
internal static class ReplicaBackup
{
    /// <summary>Finds that set if no replica can be built from it; null if all is well or there is no set.</summary>
    /// <exception cref="DrException">Those of pgBackRest and of the primary's node.</exception>
    public static async Task<PgBackRestBackup?> FindUnfitAsync(
        DeploymentSession deployment, PrimaryNode primary, CancellationToken cancellation)
    {
        if (deployment.Topology.PgBackRest is null)
        {
            return null;
        }

        // pgBackRest restores from the first repository that has a set.
        var content = await deployment.PgBackRest.ReadAsync(primary.Node, null, cancellation).ConfigureAwait(false);
        var newest = content.Backups.Where(set => set.SystemIdentifier == primary.SystemIdentifier)
            .OrderBy(set => set.Repository).ThenByDescending(set => set.StoppedAt).FirstOrDefault();
        if (newest is null || newest.Timeline == primary.Timeline)
        {
            return null;
        }

        var history = await ReadHistoryAsync(deployment, primary, cancellation).ConfigureAwait(false);
        return IsFit(newest, history, primary.Timeline) ? null : newest;
    }

    /// <summary>Whether a server that is restored from a set can follow a primary.</summary>
    /// <param name="set">The set.</param>
    /// <param name="history">The history file of the primary's timeline; null if it has none.</param>
    /// <param name="timeline">The primary's timeline.</param>
    internal static bool IsFit(PgBackRestBackup set, string? history, int timeline)
    {
        var path = TimelinePath.Parse(history ?? "", timeline);
        return set is { Timeline: { } own, LsnStop: { } stop } && path?.Passes(own, PgLsn.Parse(stop)) is true;
    }

    private static async Task<string?> ReadHistoryAsync(
        DeploymentSession deployment, PrimaryNode primary, CancellationToken cancellation)
    {
        var platform = await NodePlatform.ReadAsync(primary.Node, cancellation).ConfigureAwait(false);
        var data = new NodePaths(deployment.Topology, platform).PostgresDataDirectory;
        var file = string.Create(CultureInfo.InvariantCulture, $"{data}/pg_wal/{primary.Timeline:X8}.history");
        var user = deployment.Topology.Postgres!.User;
        return await NodeFiles.ReadTextAsync(primary.Node, file, cancellation, user).ConfigureAwait(false);
    }
}
