using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Backups;

/// <summary>Keeps a replaced deployment from writing its stale state over the backups of its successor.</summary>
public static class RequireInService
{
    /// <summary>
    /// For configuration archives, etcd's snapshots and expiry. They must work while the database or a repository
    /// is down, so only a server that is known to be replaced is refused.
    /// </summary>
    /// <exception cref="DrException"><c>ServerReplaced</c>.</exception>
    public static async Task RunAsync(DeploymentSession deployment, string tried, CancellationToken cancellation)
    {
        if (deployment.Topology is not { PgBackRest: not null, Postgres: not null })
        {
            return;
        }

        const StateParts Parts = StateParts.ServerRoles | StateParts.Backups;
        var state = await ReadDeployment.PartsAsync(deployment, Parts, deployment.Limits().Usual, cancellation)
            .ConfigureAwait(false);
        var replaced = ReplacedServer.In(state);
        if (state is { Primary: null, Servers: [var stopped], Backups.Value: { } content })
        {
            var node = deployment.Nodes.Get(stopped.Name);
            var (control, _) = await DrException
                .TryAsync(() => StandbyDivergence.ReadControlAsync(deployment, node, cancellation))
                .ConfigureAwait(false);
            replaced = control is { IsOfPrimary: true } && content.BackupsOf(control.SystemIdentifier).Any()
                ? ReplacedServer.In(content, node.Name, TimelinePath.Alone(control.End.Timeline))
                : null;
        }

        if (replaced is not null)
        {
            throw replaced.ServerReplaced(tried);
        }
    }

    /// <summary>
    /// For a backup of the database. Returns the record that the new set gets. Every repository counts, because a
    /// recovery cannot write its record to one at the lost site.
    /// </summary>
    /// <exception cref="DrException"><c>ServerReplaced</c>, <c>TimelineStillWritten</c>.</exception>
    internal static async Task<HistoryRecord> ForBackupAsync(
        DeploymentSession deployment,
        PrimaryNode primary,
        StanzaContent content,
        int repository,
        bool takesOver,
        string tried,
        CancellationToken cancellation)
    {
        var (node, sets) = (primary.Node, content.BackupsOf(primary.SystemIdentifier).ToList());
        var path = await HistoryInService
            .ReadPathAsync(deployment, node, primary.Timeline, sets.LastOrDefault(), cancellation)
            .ConfigureAwait(false);
        if (takesOver || sets is [])
        {
            return HistoryRecord.Of(path);
        }

        if (ReplacedServer.In(content, node.Name, path) is { } replaced)
        {
            throw replaced.ServerReplaced(tried);
        }

        // After a failover or a recovery by hand, the former timeline gets no more WAL. After a test restore, it does.
        var recorded = HistoryRecord.In(sets, repository);
        if (recorded?.Path?.Timeline < primary.Timeline)
        {
            var (writers, _) = await DrException.TryAsync(() => SecondWriter.FindAsync(
                deployment, primary.Identity, content with { PrimaryHistory = path }, [], cancellation))
                .ConfigureAwait(false);
            if (writers?.FirstOrDefault(writer => writer.IsRecorded) is { } writer)
            {
                throw TimelineStillWritten(node.Name, tried, writer);
            }
        }

        return HistoryRecord.For(path, recorded)!;
    }

    /// <error>The server has left the timeline in service, but another server still writes it.</error>
    private static DrException TimelineStillWritten(string node, string tried, SecondWriter writer) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            node,
            tried,
            $"another server still writes the timeline that is in service: {writer.Cause}",
            $"If {node} is a test restore, turn its archiving off. If it has replaced the other server, power that "
                + $"one off, and run {writer.Backup}.");
}
