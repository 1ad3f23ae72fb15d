using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation;

/// <summary>Finds a standby with WAL that is not in the primary's history. It cannot follow as it is.</summary>
internal static class StandbyDivergence
{
    /// <summary>Compares the standby's control file with the primary's history. The standby may be stopped.</summary>
    /// <returns>The evidence; null if there is none.</returns>
    public static async Task<string?> FindAsync(
        DeploymentSession deployment, INode standby, INode primary, CancellationToken cancellation)
    {
        var leading = await deployment.Postgres.GetStatusAsync(primary, cancellation).ConfigureAwait(false);
        var control = await ReadControlAsync(deployment, standby, cancellation).ConfigureAwait(false);
        if (control is null || leading.IsInRecovery || control.End.Timeline == leading.Timeline)
        {
            return null;
        }

        var path = await ReadHistoryAsync(deployment, primary, leading.Timeline, cancellation).ConfigureAwait(false);
        return path is null ? null : Between(control, path);
    }

    /// <summary>Reads a server's control file; null if it has no valid one.</summary>
    public static async Task<ControlFile?> ReadControlAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var (bin, user) = (paths.PostgresBinDirectory!, deployment.Topology.Postgres!.User);
        return await ControlFile.ReadAsync(node, bin, paths.PostgresDataDirectory!, user, cancellation)
            .ConfigureAwait(false);
    }

    /// <summary>Reads the history of a server's timeline; null if it has no such file.</summary>
    public static async Task<TimelinePath?> ReadHistoryAsync(
        DeploymentSession deployment, INode node, int timeline, CancellationToken cancellation)
    {
        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var file = $"{paths.PostgresDataDirectory}/pg_wal/{timeline:X8}.history";
        var history = await NodeFiles.ReadTextAsync(node, file, cancellation, deployment.Topology.Postgres!.User)
            .ConfigureAwait(false);
        return history is null ? null : TimelinePath.Parse(history, timeline);
    }

    /// <summary>The evidence for a standby on another timeline than the primary; null if it can follow.</summary>
    internal static string? Between(ControlFile standby, TimelinePath primary)
    {
        var (timeline, end) = standby.End;
        if (primary.Leaves(timeline) is not { } fork)
        {
            return $"its timeline {timeline} is not in the primary's history";
        }

        // The checkpoint's position is the start of its record, and the other one is the end of a record.
        return end > fork || standby.Checkpoint >= fork
            ? $"it has timeline {timeline} up to {end}, which the primary left at {fork}"
            : null;
    }
}
