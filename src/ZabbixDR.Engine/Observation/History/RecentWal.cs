using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation.History;

/// <summary>What the scenario knows of the WAL since the newest backup. It lists only a few folders.</summary>
/// <param name="Conflict">The first segment in which the archive differs from the primary.</param>
/// <param name="Gaps">Where each repository ends too early; empty if a recovery from one reaches the present.</param>
internal sealed record RecentWal(ArchiveConflict? Conflict, IReadOnlyList<RecentWal.Gap> Gaps)
{
    // With segments of 16 MiB, these are the eight newest folders.
    private const int MostSegments = 2048;

    /// <returns>Null if there is no primary and no stopped single server, or if the login only observes.</returns>
    public static async Task<RecentWal?> ReadAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        if (state is not { Backups.Value.Failures: [], Topology.Postgres.MonitorUser: null })
        {
            return null;
        }

        if (state is { Servers: [_], Leftovers.Servers: [{ Status: null, WasPrimary: true, Wal: { } end } stopped] })
        {
            var (size, own) = (stopped.Control.Value!.SegmentSize, stopped.Database!);
            var listed = await ListAsync(deployment.Nodes.Get(stopped.Name), own, end.Path, size, end.Position, null)
                .ConfigureAwait(false);
            var archives = listed.SelectMany(content => content.Archives);
            return new(await ArchiveConflict.OfStoppedAsync(deployment, stopped, archives, cancellation)
                .ConfigureAwait(false), []);
        }

        if (state.Primary is not { Facts.Value: { Status: { Lsn: { } lsn } status } facts } primary)
        {
            return null;
        }

        var node = deployment.Nodes.Get(primary.Name);
        var newest = state.Backups.Value.UsableBackupsOf(status.SystemIdentifier).LastOrDefault();
        var path = await HistoryInService.ReadPathAsync(deployment, node, status.Timeline, newest, cancellation)
            .ConfigureAwait(false);
        var files = await deployment.Postgres.GetWaitingWalAsync(node, cancellation).ConfigureAwait(false);
        var waiting = files.Select(file => file.Name).ToHashSet(StringComparer.Ordinal);
        var oldest = waiting.Min(name => WalSegment.Parse(name, facts.SegmentSize));
        var repositories = await ListAsync(node, status.SystemIdentifier, path, facts.SegmentSize, lsn, oldest)
            .ConfigureAwait(false);
        var read = await ArchiveHistory.ReadAsync(
            deployment, node, repositories, status.SystemIdentifier, (status.Timeline, lsn, waiting), cancellation)
            .ConfigureAwait(false);
        var current = lsn.Position / facts.SegmentSize;
        var found = read.Repositories.Select(content => GapIn(content, path, waiting, current)).ToList();
        List<Gap> gaps = found.Contains(null) ? [] : [.. found.OfType<Gap>()];
        return read is { Conflict: null, Unread: { } failure } && gaps is [] ? throw failure : new(read.Conflict, gaps);

        Task<RepositoryContent[]> ListAsync(
            INode node, string database, TimelinePath path, long size, PgLsn position, WalSegment? waiting) =>
            Task.WhenAll(
                from own in state.Backups.Value!.Databases
                let set = state.Backups.Value.UsableBackupsOf(database).LastOrDefault(
                    one => one.Repository == own.Repository && one.DatabaseId == own.Id && path.Has(one))
                where set is not null && own.LastSegment is not null
                let open = path.At(position.Position / size, size)
                let folders = Folders(path, size, set, own.LastSegment!, [waiting, open])
                select deployment.PgBackRest.ListFoldersAsync(node, set, folders, path, size, cancellation));
    }

    // The folders from the set to the end of the archive, and those in which the server's own WAL may collide.
    private static IEnumerable<string> Folders(
        TimelinePath path, long size, PgBackRestBackup set, string lastSegment, WalSegment?[] own)
    {
        var last = WalSegment.Parse(lastSegment, size)?.Number ?? 0;
        var first = Math.Max(WalSegment.Parse(set.WalStop, size)?.Number ?? last, last - MostSegments);
        return Enumerable.Range(0, (int)Math.Max(last - first + 1, 0)).Select(count => path.At(first + count, size))
            .Concat(own.OfType<WalSegment>().SelectMany(one => new[] { one, one with { Number = one.Number - 1 } }))
            .Select(segment => segment.Name(size)[..WalSegment.FolderLength]).Distinct();
    }

    internal static Gap? GapIn(RepositoryContent content, TimelinePath path, IReadOnlySet<string> waiting, long open)
    {
        if (content is not { Archives: [var archive], Backups: [var set] }
            || archive.NeededBy(set) is not var (_, stop))
        {
            return null;
        }

        var size = archive.SegmentSize;
        var last = archive.Segments.Keys.Where(one => one == path.At(one.Number, size)).Max(one => (long?)one.Number);
        for (var number = Math.Max(stop.Number, last - MostSegments ?? 0) + 1; number <= last + 1; number++)
        {
            var segment = path.At(number, size);
            if (archive.Breaks.TryGetValue(segment, out var found))
            {
                return new(set, $"{found}, so a recovery from {set.Label} ends there");
            }

            // pgBackRest uploads in parallel, so a segment that was waiting or open may arrive after later ones.
            var name = segment.Name(size);
            if (number < last && number < open && !archive.Segments.ContainsKey(segment) && !waiting.Contains(name))
            {
                return new(set, $"repository {set.Repository} lacks the segment {name} after {set.Label}");
            }
        }

        return null;
    }

    /// <summary>The newest backup of a repository, and why the WAL after it ends.</summary>
    internal sealed record Gap(PgBackRestBackup Set, string Cause);
}
