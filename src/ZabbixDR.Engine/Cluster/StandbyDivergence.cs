using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Cluster;

/// <summary>Finds a standby with WAL that is not in the primary's history. It cannot follow as it is.</summary>
internal static class StandbyDivergence
{
    /// <summary>Compares the standby's control file with the primary's history. The standby may be stopped.</summary>
    /// <returns>The evidence; null if there is none.</returns>
    public static async Task<string?> FindAsync(
        DeploymentSession deployment, INode standby, INode primary, CancellationToken cancellation)
    {
        var user = deployment.Topology.Postgres!.User;
        var leading = await deployment.Postgres.GetStatusAsync(primary, cancellation).ConfigureAwait(false);
        var here = await PathsAsync(standby).ConfigureAwait(false);
        var read = new ObservingCommand(
            $"{here.PostgresBinDirectory}/pg_controldata", "-D", here.PostgresDataDirectory!)
        {
            User = user,
            AcceptedExitCodes = [0, 1],
        };
        var control = ControlFile.Parse((await standby.RunAsync(read, cancellation).ConfigureAwait(false)).Lines);
        if (control is null || leading.IsInRecovery || control.End.Timeline == leading.Timeline)
        {
            return null;
        }

        var there = await PathsAsync(primary).ConfigureAwait(false);
        var file = $"{there.PostgresDataDirectory}/pg_wal/{leading.Timeline:X8}.history";
        var history = await NodeFiles.ReadTextAsync(primary, file, cancellation, user).ConfigureAwait(false);
        return history is not null && TimelinePath.Parse(history, leading.Timeline) is { } path
            ? Between(control, path)
            : null;

        async Task<NodePaths> PathsAsync(INode node) =>
            new(deployment.Topology, await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false));
    }

    /// <summary>The evidence for a standby on another timeline than the primary; null if it can follow.</summary>
    internal static string? Between(ControlFile standby, TimelinePath primary)
    {
        var (timeline, end) = standby.End;
        if (primary.Forks.Where(one => one.Parent == timeline).ToList() is not [var fork])
        {
            return $"its timeline {timeline} is not in the primary's history";
        }

        // The checkpoint's position is the start of its record, and the other one is the end of a record.
        return end > fork.At || standby.Checkpoint >= fork.At
            ? $"it has timeline {timeline} up to {end}, which the primary left at {fork.At}"
            : null;
    }
}
