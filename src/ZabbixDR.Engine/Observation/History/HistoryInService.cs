using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation.History;

/// <summary>Compares the primary's history with the sets, and with the <see cref="HistoryRecord"/>.</summary>
internal static class HistoryInService
{
    /// <summary>
    /// Marks the sets by the primary's history, since a failover changes that before any backup records it. If the
    /// history cannot be read, the marks of the records stay.
    /// </summary>
    public static async Task<StanzaContent> AddAsync(
        DeploymentSession deployment,
        (INode Node, int Timeline, string Database) primary,
        StanzaContent content,
        CancellationToken cancellation)
    {
        if (content.BackupsOf(primary.Database).LastOrDefault() is not { } newest)
        {
            return content;
        }

        var path = content.Repositories.Select(number => HistoryRecord.In(content.Backups, number)?.Path)
            .FirstOrDefault(recorded => recorded?.Timeline == primary.Timeline);
        path ??= (await DrException.TryAsync(
            () => ReadPathAsync(deployment, primary.Node, primary.Timeline, newest, cancellation))
            .ConfigureAwait(false)).Value;
        return path is null ? content : With(content, path, deployment.Topology);
    }

    public static StanzaContent With(StanzaContent content, TimelinePath primary, DrTopology topology) => content with
    {
        PrimaryHistory = primary,
        Backups = KeptSets.Describe(
            HistoryRecord.Mark(content.Backups, primary), [.. topology.PgBackRest!.Repositories], Clock.Now),
    };

    /// <summary>
    /// Reads a server's history. pg_wal may have been emptied for pg_resetwal, and the profile Observe cannot read it.
    /// The archive has the history file too.
    /// </summary>
    /// <param name="node">The server.</param>
    /// <param name="set">A set of its database, which names the archive; null if there is none.</param>
    public static async Task<TimelinePath> ReadPathAsync(
        DeploymentSession deployment, INode node, int timeline, PgBackRestBackup? set, CancellationToken cancellation)
    {
        var path = timeline == 1 || deployment.Topology.Postgres!.MonitorUser is not null
            ? null
            : await StandbyDivergence.ReadHistoryAsync(deployment, node, timeline, cancellation).ConfigureAwait(false);
        if (path is null && timeline > 1 && set is not null)
        {
            var read = deployment.PgBackRest.On(node)
                .ReadHistory(set.Repository, $"{set.DatabaseVersion}-{set.DatabaseId}", timeline);
            var result = await node.RunAsync(read, cancellation).ConfigureAwait(false);
            path = TimelinePath.Parse(ConsoleLine.AnswerOf(result), timeline);
        }

        return path ?? TimelinePath.Alone(timeline);
    }
}
