using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation.History;

/// <summary>Whether the archive is one history, and the primary's own. The names of segments cannot tell.</summary>
/// <param name="Repositories">The listings, with the breaks in their archives.</param>
/// <param name="Conflict">The first segment in which the archive differs from the primary.</param>
/// <param name="Unread">Why a part of the comparison has failed.</param>
internal sealed record ArchiveHistory(
    IReadOnlyList<RepositoryContent> Repositories, ArchiveConflict? Conflict, DrException? Unread)
{
    // A crash resets the statistics, so they remember a start that a later restart hides.
    private const string StartsQuery =
        "SELECT pg_postmaster_start_time(), coalesce(stats_reset, pg_postmaster_start_time()) FROM pg_stat_archiver";

    /// <summary>Reads some segments, and compares the listings with the primary.</summary>
    /// <param name="node">A server of the database.</param>
    /// <param name="repositories">The listings.</param>
    /// <param name="database">The server's system identifier. archive-get serves no other database.</param>
    /// <param name="primary">Its position and waiting WAL from before the listings; null if it is no primary.</param>
    public static async Task<ArchiveHistory> ReadAsync(
        DeploymentSession deployment,
        INode node,
        IReadOnlyList<RepositoryContent> repositories,
        string database,
        (int Timeline, PgLsn Lsn, IEnumerable<string> Waiting)? primary,
        CancellationToken cancellation)
    {
        var archives = repositories.Select(content => content.ArchiveOf(database)).OfType<WalArchive>().ToList();
        if (archives.Count == 0)
        {
            return new(repositories, null, null);
        }

        var (starts, unread) = primary is null ? default : await DrException.TryAsync(
            () => deployment.Postgres.ReadOneAsync(node, "Reading the start time", StartsQuery, Starts, cancellation))
            .ConfigureAwait(false);
        var (conflict, uncompared) = await DrException.TryAsync(CompareAsync).ConfigureAwait(false);
        var examined = await Task.WhenAll(repositories.Select(ExamineAsync)).ConfigureAwait(false);
        unread ??= uncompared ?? examined.Select(one => one.Unread).FirstOrDefault(failure => failure is not null);
        return new([.. examined.Select(one => one.Content)], conflict, unread);

        async Task<ArchiveConflict?> CompareAsync()
        {
            if (primary is not var (timeline, lsn, waiting))
            {
                return null;
            }

            // The primary may have completed and archived a segment since its position was read.
            if (archives.Exists(archive => ArchiveConflict.Ahead(archive, (timeline, lsn)) is not null))
            {
                var now = await deployment.Postgres.GetWaitingWalAsync(node, cancellation).ConfigureAwait(false);
                lsn = (await deployment.Postgres.GetStatusAsync(node, cancellation).ConfigureAwait(false)).Lsn ?? lsn;
                waiting = now.Select(file => file.Name);
            }

            // The profile Observe cannot read pg_wal.
            waiting = deployment.Topology.Postgres!.MonitorUser is null ? waiting : [];
            return await ArchiveConflict.FindAsync(deployment, node, archives, waiting, (timeline, lsn), cancellation)
                .ConfigureAwait(false);
        }

        async Task<(RepositoryContent Content, DrException? Unread)> ExamineAsync(RepositoryContent content)
        {
            if (content.ArchiveOf(database) is not { } listed)
            {
                return (content, null);
            }

            var (archive, failure) = await WalLinks
                .CheckAsync(deployment, node, listed, content.Backups, starts ?? [], cancellation)
                .ConfigureAwait(false);
            var (open, unopened) = await DrException.TryAsync(() => WithNextAsync(content.Repository, archive))
                .ConfigureAwait(false);
            var all = content.Archives.Select(one => ReferenceEquals(one, listed) ? open ?? archive : one);
            return (content with { Archives = [.. all] }, failure ?? unopened);
        }

        // A server that has archived nothing since its start may have a reset in pg_wal only.
        async Task<WalArchive> WithNextAsync(int repository, WalArchive archive)
        {
            var last = archive.Segments.Keys.Where(one => one.Timeline == primary?.Timeline).DefaultIfEmpty().Max();
            var (next, size) = (last with { Number = last.Number + 1 }, archive.SegmentSize);
            if (conflict is not null || deployment.Topology.Postgres!.MonitorUser is not null
                || !(archive.Segments.GetValueOrDefault(last)?.Time < starts?[0].AddMinutes(1))
                || !(primary?.Lsn.Position > (next.Number * size) + 64))
            {
                return archive;
            }

            var wal = await ArchiveConflict.WalFolderAsync(deployment, node, cancellation).ConfigureAwait(false);
            var found = await deployment.PgBackRest
                .FindBreakAsync(node, repository, last.Name(size), next.Name(size), wal, cancellation)
                .ConfigureAwait(false);
            return found is { IsReset: true }
                ? archive with { Breaks = new Dictionary<WalSegment, WalBreak>(archive.Breaks) { [next] = found } }
                : archive;
        }
    }

    private static DateTimeOffset[] Starts(System.Data.Common.DbDataReader row) =>
        [new(row.GetDateTime(0), TimeSpan.Zero), new(row.GetDateTime(1), TimeSpan.Zero)];
}
