using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Observation.History;

/// <summary>The archive has a segment that a server has yet to archive, with other content.</summary>
/// <param name="Node">The server.</param>
/// <param name="Segment">The first such segment.</param>
/// <param name="Until">When the last segment of that timeline was archived.</param>
internal sealed record ArchiveConflict(string Node, string Segment, int Timeline, DateTimeOffset Until)
{
    /// <summary>Whether the two differ from the timeline's beginning, as if two servers chose its number.</summary>
    public bool IsWholeTimeline { get; init; }

    /// <summary>The server's file that says that the segment waits, without the ending .ready.</summary>
    public string? StatusFile { get; init; }

    /// <summary>What a recovery from the archive loses.</summary>
    public string OwnLoss => $"what {Node} has committed since it left the archive's history, in segment {Segment}";

    public override string ToString() =>
        $"the archive has WAL that {Node} lacks, from segment {Segment} on, archived until {Until:u}";

    /// <summary>Compares the WAL that a server has not archived with the archives.</summary>
    /// <param name="node">The server.</param>
    /// <param name="archives">The archives of its database.</param>
    /// <param name="waiting">The names of the files that wait to be archived.</param>
    /// <param name="end">Where it writes next, as read after the listings; null for a standby.</param>
    public static async Task<ArchiveConflict?> FindAsync(
        DeploymentSession deployment,
        INode node,
        IEnumerable<WalArchive> archives,
        IEnumerable<string> waiting,
        (int Timeline, PgLsn Lsn)? end,
        CancellationToken cancellation)
    {
        foreach (var archive in archives)
        {
            var size = archive.SegmentSize;
            var both = waiting.Select(name => WalSegment.Parse(name, size)).OfType<WalSegment>()
                .Where(archive.Segments.ContainsKey);

            // The name of a stored file has the SHA-1 of its content. A segment that is gone has been archived.
            if (both.Order().Take(1).ToList() is [var first])
            {
                var wal = await WalFolderAsync(deployment, node, cancellation).ConfigureAwait(false);
                var own = await HashAsync(deployment, node, $"{wal}/{first.Name(size)}", cancellation)
                    .ConfigureAwait(false);
                if (!archive.Segments[first].Path.Contains(own, StringComparison.Ordinal))
                {
                    return Of(archive, first) with { StatusFile = $"{wal}/archive_status/{first.Name(size)}" };
                }
            }

            if (Ahead(archive, end) is { } ahead)
            {
                return Of(archive, ahead);
            }
        }

        return null;

        ArchiveConflict Of(WalArchive archive, WalSegment first)
        {
            var until = archive.Segments.Where(one => one.Key.Timeline == first.Timeline).Max(one => one.Value.Time);
            var fork = archive.Ways.GetValueOrDefault(first.Timeline)?.Fork?.At.Position / archive.SegmentSize;
            return new(node.Name, first.Name(archive.SegmentSize), first.Timeline, until)
            {
                IsWholeTimeline = first.Number == fork
                    || !archive.Segments.ContainsKey(first with { Number = first.Number - 1 }),
            };
        }
    }

    /// <summary>The same for a primary that is stopped, or has crashed.</summary>
    public static async Task<ArchiveConflict?> OfStoppedAsync(
        DeploymentSession deployment,
        ServerData server,
        IEnumerable<WalArchive> archives,
        CancellationToken cancellation)
    {
        var node = deployment.Nodes.Get(server.Name);
        var wal = await WalFolderAsync(deployment, node, cancellation).ConfigureAwait(false);
        var list = new ObservingCommand("ls", "-U", "--", $"{wal}/archive_status/")
        {
            User = deployment.Topology.Postgres!.User,
            AcceptedExitCodes = [0, 2],
        };
        var waiting = (await node.RunAsync(list, cancellation).ConfigureAwait(false)).Lines
            .Where(name => name.EndsWith(".ready", StringComparison.Ordinal)).Select(name => name[..^".ready".Length]);
        var end = server.Wal is { } own ? (own.Timeline, own.Position) : default((int, PgLsn)?);
        var found = await FindAsync(deployment, node, archives, waiting, end, cancellation).ConfigureAwait(false);
        return found?.Timeline == server.Timeline ? found : null;
    }

    /// <summary>
    /// Whether the archives merely end with the server's own open segment, as a rebuild leaves them. The server must
    /// not write on in that segment, but a recovery loses nothing.
    /// </summary>
    public async Task<bool> IsOwnEndAsync(
        DeploymentSession deployment, IEnumerable<WalArchive> archives, CancellationToken cancellation)
    {
        var node = deployment.Nodes.Get(Node);
        var wal = await WalFolderAsync(deployment, node, cancellation).ConfigureAwait(false);
        var own = await HashAsync(deployment, node, $"{wal}/{Segment}", cancellation).ConfigureAwait(false);
        return own.Length > 0 && archives.All(archive => archive.Segments
            .Where(one => one.Key.Timeline == Timeline
                && string.CompareOrdinal(one.Key.Name(archive.SegmentSize), Segment) >= 0)
            .All(one => one.Value.Path.Contains(own, StringComparison.Ordinal)));
    }

    /// <summary>The first archived segment that a server has not completed; null if there is none.</summary>
    public static WalSegment? Ahead(WalArchive archive, (int Timeline, PgLsn Lsn)? end) => archive.Segments.Keys
        .Where(one => one.Timeline == end?.Timeline && one.Number >= end?.Lsn.Position / archive.SegmentSize)
        .Min(one => (WalSegment?)one);

    public static async Task<string> WalFolderAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        return $"{paths.PostgresDataDirectory}/pg_wal";
    }

    private static async Task<string> HashAsync(
        DeploymentSession deployment, INode node, string file, CancellationToken cancellation)
    {
        var hash = new ObservingCommand("sha1sum", "--", file)
        {
            User = deployment.Topology.Postgres!.User,
            AcceptedExitCodes = [0, 1],
        };
        return (await node.RunAsync(hash, cancellation).ConfigureAwait(false)).Output.Split(' ')[0];
    }
}
