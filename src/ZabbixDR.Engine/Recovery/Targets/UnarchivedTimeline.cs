using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>
/// A stopped single server may be on a timeline that only its pg_wal has, because archiving has failed since a
/// recovery. A refusal would leave only -TargetTimeline, which gives those commits up. So the recovery follows the
/// archived ancestor. It archives the saved WAL, and its acceptance test then advises the newer timeline.
/// </summary>
internal static class UnarchivedTimeline
{
    /// <summary>Returns the listing that such a recovery is planned from; for any other, the same listing.</summary>
    public static async Task<RepositoriesRead> AllowAsync(
        DeploymentSession deployment, RecoverySearch search, RepositoriesRead read, CancellationToken cancellation)
    {
        if (search is not { SavesWal: true, Timeline: null, Target.Kind: RecoveryTargetKind.Latest }
            || read.Cluster is not { Primary: null, IsSplit: false } || deployment.Layout.HasPatroni
            || Find(read) is not { } timeline || deployment.Nodes.With(NodeRole.Postgres) is not [var node])
        {
            return read;
        }

        var history = await StandbyDivergence.ReadHistoryAsync(deployment, node, timeline, cancellation)
            .ConfigureAwait(false);
        return history is null ? read : AtAncestor(read, node.Name, history);
    }

    /// <summary>The timeline of the server or the repositories' records, if no archive has it.</summary>
    internal static int? Find(RepositoriesRead read) => read.Repositories
        .Select(content => HistoryRecord.In(content.Backups, content.Repository)?.Path?.Timeline)
        .Concat(read.Cluster.Servers.Select(server => (int?)server.Timeline))
        .Max() is { } timeline && !IsArchived(read, timeline) ? timeline : null;

    /// <summary>Places the server where its history leaves the archive.</summary>
    internal static RepositoriesRead AtAncestor(RepositoriesRead read, string node, TimelinePath history)
    {
        if (history.Forks.Where(fork => IsArchived(read, fork.Parent)).ToList() is not [.., var last])
        {
            return read;
        }

        var control = read.Cluster.Servers is [var server] ? server.Control : null;
        ServerTimeline ancestor = new(node, last.Parent, last.At) { Control = control };
        return read with { Cluster = read.Cluster with { Servers = [ancestor], Unarchived = history.Timeline } };
    }

    private static bool IsArchived(RepositoriesRead read, int timeline) => read.Repositories.Any(
        content => content.ArchiveOf(read.Cluster.SystemIdentifier)?.Ways.ContainsKey(timeline) is true);
}
