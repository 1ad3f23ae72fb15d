using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>
/// Reads when a timeline was left and when its child began, from the commits on both sides of the fork. For the time in
/// between, the child has only the state at the fork: what the parent committed then was undone, or lost in a failover.
/// </summary>
/// <param name="commits">Reads the commits and aborts in a segment.</param>
internal sealed class ReadFork(Func<SegmentToSearch, Task<IReadOnlyList<WalCommit>>> commits)
{
    // The same limit as for the upper edge of a window.
    private const int MostSegmentsRead = 16;

    /// <summary>Reads both times.</summary>
    /// <returns>
    /// Left and LeftAt: the last commit before the fork, or a time and a position after which there certainly was none.
    /// Began: the first commit after the fork; null if there is none yet.
    /// </returns>
    public async Task<(DateTimeOffset Left, PgLsn LeftAt, DateTimeOffset? Began)> RunAsync(
        WindowSpan span, TimelineFork fork)
    {
        var size = span.Archive.SegmentSize;
        var at = fork.At.Position / size;
        var began = await FirstAsync(span, at, fork.At).ConfigureAwait(false);
        var (left, leftAt) = (span.Span.Backups.Last(IsBefore).StoppedAt, fork.At);

        // The fork may be in a WAL gap, or in WAL that is not archived yet. The window's last commit is before it then.
        var last = Math.Min(at, span.Span.Last.Number);
        for (var number = last; number > last - MostSegmentsRead; number--)
        {
            var segment = span.Span.Way.At(number, size);
            if (!span.Archive.Segments.TryGetValue(segment, out var file))
            {
                // The WAL before a kept set has expired, and the first segment after its restore may be months younger.
                var kept = span.Span.Backups.LastOrDefault(set => set.IsPastRetention && IsBefore(set));
                return (kept?.StoppedAt ?? left, leftAt, began);
            }

            var ends = await commits(span.Segment(number)).ConfigureAwait(false);
            var before = ends.Where(commit => commit.Lsn < fork.At).ToList();
            if (before.Count > 0)
            {
                return (before.Max(commit => commit.Time), before[^1].Lsn, began);
            }

            (left, leftAt) = (file.Time, new PgLsn(number * size));
        }

        return (left, leftAt, began);

        bool IsBefore(PgBackRestBackup set) => PgLsn.Parse(set.LsnStop!) <= fork.At;
    }

    private async Task<DateTimeOffset?> FirstAsync(WindowSpan span, long from, PgLsn at)
    {
        for (var number = from; number <= span.Span.Last.Number && IsArchived(number); number++)
        {
            var ends = await commits(span.Segment(number)).ConfigureAwait(false);
            if (ends.FirstOrDefault(commit => commit.Lsn >= at) is { } first)
            {
                return first.Time;
            }
        }

        return null;

        bool IsArchived(long number) =>
            span.Archive.Segments.ContainsKey(span.Span.Way.At(number, span.Archive.SegmentSize));
    }
}
