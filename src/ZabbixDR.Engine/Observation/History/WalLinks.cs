using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation.History;

/// <summary>
/// Finds archived segments that do not continue the ones before them. To read every segment would take hours. But a
/// history can change only while the server is down, so only a few segments near a start or a pause are read.
/// </summary>
internal static class WalLinks
{
    private const int PerSign = 3;

    /// <summary>Adds the breaks to an archive. The failure is that of a link after the newest backup.</summary>
    public static async Task<(WalArchive Archive, DrException? Unread)> CheckAsync(
        DeploymentSession deployment,
        INode node,
        WalArchive archive,
        IReadOnlyList<PgBackRestBackup> sets,
        IEnumerable<DateTimeOffset> starts,
        CancellationToken cancellation)
    {
        var known = deployment.SeenLinks;
        var isAnyBroken = known.Any(one => one.Value is not null);
        var links = Choose(archive, sets, starts, one => isAnyBroken && known.GetValueOrDefault(Key(one)) is not null);
        var answers = await Task.WhenAll(links.Select(link => DrException.TryAsync(() => CheckAsync(link))))
            .ConfigureAwait(false);
        var all = links.Zip(answers, (link, answer) => (link.Segment, link.IsRecent, answer.Value, answer.Failure));
        var breaks = all.Where(one => one.Value is not null).ToDictionary(one => one.Segment, one => one.Value!);
        var unread = all.Where(one => one.IsRecent).Select(one => one.Failure).OfType<DrException>();
        return (archive with { Breaks = breaks }, unread.FirstOrDefault());

        // The name of a stored file has the checksum of its content, so the answer for two names never changes.
        string Key(Link link) => $"{archive.Segments[link.Before].Path} {archive.Segments[link.Segment].Path}";

        async Task<WalBreak?> CheckAsync(Link link)
        {
            var (before, name) = (link.Before.Name(archive.SegmentSize), link.Segment.Name(archive.SegmentSize));
            return known.TryGetValue(Key(link), out var seen)
                ? seen
                : known[Key(link)] = await deployment.PgBackRest
                    .FindBreakAsync(node, sets[0].Repository, before, name, wal: "", cancellation)
                    .ConfigureAwait(false);
        }
    }

    /// <summary>
    /// The newest link, those that are known to be broken, the first ones after each start of the server, and those
    /// after the longest pauses. With archive_timeout, any downtime is a longer pause than usual.
    /// </summary>
    internal static List<Link> Choose(
        WalArchive archive,
        IEnumerable<PgBackRestBackup> sets,
        IEnumerable<DateTimeOffset> starts,
        Func<Link, bool> isBroken)
    {
        var backups = sets.Where(set => set.DatabaseId == archive.DatabaseId).OrderBy(set => set.StoppedAt)
            .Select(archive.NeededBy).OfType<(WalSegment First, WalSegment Last)>().ToList();
        if (backups is not [.., var (_, newest)])
        {
            return [];
        }

        // An archive can have a million links, so only the best of each kind are kept.
        var (broken, last) = (new List<Link>(), new Least(1));
        Least[] pauses = [new(PerSign), new(PerSign)];
        var restarts = starts.Select(start => (Start: start, First: new Least(PerSign))).ToList();
        foreach (var (link, pause) in Outside(backups, archive, newest))
        {
            if (isBroken(link))
            {
                broken.Add(link);
            }

            last.Offer(link, (-link.Time.UtcTicks, -link.Segment.Number));
            pauses[link.IsRecent ? 1 : 0].Offer(link, (-pause.Ticks, link.Time.UtcTicks));

            // A listing has whole seconds.
            foreach (var (start, first) in restarts)
            {
                if (link.Time > start.AddSeconds(-1))
                {
                    first.Offer(link, (link.Time.UtcTicks, link.Segment.Number));
                }
            }
        }

        var signs = restarts.Select(restart => restart.First).Concat(pauses).SelectMany(least => least.Links);
        return [.. last.Links.Union(broken).Union(signs)];
    }

    // The server has run throughout each backup, and no recovery needs the WAL before the first one.
    private static IEnumerable<(Link Link, TimeSpan Pause)> Outside(
        List<(WalSegment First, WalSegment Last)> backups, WalArchive archive, WalSegment newest)
    {
        var oldest = backups.Min(backup => backup.Last.Number);
        var within = backups
            .SelectMany(one => Enumerable.Range(0, (int)Math.Max(0, one.Last.Number - one.First.Number + 1))
                .Select(offset => one.First with { Number = one.First.Number + offset }))
            .ToHashSet();
        var previous = (Segment: default(WalSegment), Time: default(DateTimeOffset));
        foreach (var (segment, file) in archive.Segments)
        {
            if (segment.Number > oldest && !within.Contains(segment)
                && archive.Ways.GetValueOrDefault(segment.Timeline)?.At(segment.Number - 1, archive.SegmentSize)
                    is { } before
                && (before == previous.Segment ? previous.Time : archive.Segments.GetValueOrDefault(before)?.Time)
                    is { } earlier)
            {
                yield return (new(before, segment, file.Time, segment.CompareTo(newest) > 0), file.Time - earlier);
            }

            previous = (segment, file.Time);
        }
    }

    /// <summary>Two consecutive segments, when the second was archived, and if that was after all backups.</summary>
    internal sealed record Link(WalSegment Before, WalSegment Segment, DateTimeOffset Time, bool IsRecent);

    /// <summary>The few links with the lowest ranks.</summary>
    private sealed class Least(int count)
    {
        private readonly PriorityQueue<Link, (long, long)> _kept = new();

        public IEnumerable<Link> Links => _kept.UnorderedItems.Select(item => item.Element);

        public void Offer(Link link, (long First, long Second) rank)
        {
            _kept.Enqueue(link, (-rank.First, -rank.Second));
            if (_kept.Count > count)
            {
                _kept.Dequeue();
            }
        }
    }
}
