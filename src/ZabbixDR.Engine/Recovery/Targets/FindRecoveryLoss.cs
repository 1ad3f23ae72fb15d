using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>
/// Describes what a recovery loses: everything that the cluster committed after the target, in time and transactions.
/// </summary>
/// <param name="windows">The recovery windows.</param>
/// <param name="commits">
/// Reads the commits and aborts in a segment, by the repository's number and the segment's name.
/// </param>
/// <param name="next">The next transaction ID of the primary; null if it is unknown.</param>
internal sealed class FindRecoveryLoss(
    RecoveryWindows windows, ReadCommits commits, uint? next, DateTimeOffset now)
{
    public const string Unknown = "an unknown amount of data that was committed after the target";

    // The first commit after the target is in the first segment that was archived after the target, or soon after it.
    private const int MostSegmentsRead = 16;

    // The tolerated difference between the clocks of the primary and the storage.
    private static readonly TimeSpan s_clockDifference = TimeSpan.FromMinutes(1);

    /// <summary>Describes the loss as a clause.</summary>
    /// <param name="target">The recovery target.</param>
    /// <param name="path">The path to it.</param>
    public async Task<RecoveryLoss> RunAsync(RecoveryTarget target, RecoveryPath path)
    {
        // The first lost commit has expired. The first one that is still archived may be months later.
        if (target.Kind == RecoveryTargetKind.Immediate && path.Set is { IsPastRetention: true, StoppedAt: var end })
        {
            return new($"all that was committed since {TargetTime.Text(end)}: {Ages.Text(now - end)}", end);
        }

        var primary = windows.Read.Cluster.Primary;
        var repository = path.Set.Repository;
        var followed = windows.LastSpanOf(path)
            ?? Newest(repository, span => span.Window.Sets.Contains(path.Set.Label));
        var own = Newest(repository, span => span.Window.Branch == PgTimelineBranch.Current)
            ?? Newest(
                repository,
                span => span.Window.Branch == PgTimelineBranch.Unknown && span.Window.Timeline == primary?.Timeline)
            ?? followed;
        if (followed is null || own is null)
        {
            return new(Unknown, target.AsTime);
        }

        var fork = followed.Span.Way.PartsFrom(own.Span.Way);
        if (target.Kind == RecoveryTargetKind.Latest && fork is null)
        {
            var after = $"what was committed after {TargetTime.Text(own.Window.UpperEdge)}";
            return new(own.Window.Hole switch
            {
                { } hole => $"{windows.LostAtGap(own.Window)}: {windows.Read.DescribeGap(hole)}",
                null when primary is null => $"{after} and not archived",
                null when own.Window.Branch is PgTimelineBranch.Stray or PgTimelineBranch.Unknown
                    && own.Window.Timeline != primary.Timeline =>
                    $"what the primary has committed on timeline {primary.Timeline}. On timeline "
                    + $"{own.Window.Timeline}, {after} and not archived",
                null => "nothing: the primary archives all its WAL before it is stopped",
            });
        }

        var lost = await FirstLostAsync(target, path, followed, own, fork).ConfigureAwait(false);
        if ((lost?.Time ?? target.AsTime) is not { } from)
        {
            return new(Unknown);
        }

        var duration = Ages.Text((primary is null ? own.Window.UpperEdge : now) - from);
        return new(
            $"all that was committed since {TargetTime.Text(from)}: {duration}{Transactions(lost)}",
            from,
            lost is { Transaction: > 0 } ? lost.Transaction : null);
    }

    // Everything that the cluster committed after it left the followed timeline is lost, whatever the target is.
    private async Task<WalCommit?> FirstLostAsync(
        RecoveryTarget target, RecoveryPath path, WindowSpan followed, WindowSpan own, PgLsn? fork)
    {
        WalCommit? lost = null;
        if (target.Kind != RecoveryTargetKind.Latest)
        {
            var start = await StartOfAsync(followed, target, path).ConfigureAwait(false);
            lost = await FirstAsync(followed, start, commit => IsBehind(commit, target, path)).ConfigureAwait(false);
        }

        return fork is { } left && (lost is null || lost.Lsn >= left)
            ? await FirstAsync(own, left.Position / own.Archive.SegmentSize, commit => commit.Lsn >= left)
                .ConfigureAwait(false)
            : lost;
    }

    // PostgreSQL assigns transaction IDs in the order of the first write, and starts again after 2^32.
    private string Transactions(WalCommit? lost) => lost is { Transaction: > 0 } && next is { } end
        ? string.Create(CultureInfo.InvariantCulture, $", about {unchecked(end - lost.Transaction):N0} transactions")
        : "";

    private WindowSpan? Newest(int repository, Predicate<WindowSpan> matches) => windows.Spans
        .Where(span => span.Window.Repository == repository && matches(span))
        .MaxBy(span => span.Window.ToLsn);

    private static bool IsBehind(WalCommit commit, RecoveryTarget target, RecoveryPath path)
    {
        switch (target.Kind)
        {
            case RecoveryTargetKind.Time:
                return target.IsExclusive ? commit.Time >= target.AsTime : commit.Time > target.AsTime;
            case RecoveryTargetKind.Immediate:
                return commit.Lsn >= PgLsn.Parse(path.Set.LsnStop!);
            default:
                var at = path.At ?? target.AsLsn;
                return target.IsExclusive ? commit.Lsn >= at : commit.Lsn > at;
        }
    }

    // The number of the segment in which the search for the first lost commit starts.
    private async Task<long> StartOfAsync(WindowSpan span, RecoveryTarget target, RecoveryPath path)
    {
        var archive = span.Archive;
        var stop = PgLsn.Parse(path.Set.LsnStop!);
        if (target.AsTime is not { } time)
        {
            var at = target.Kind == RecoveryTargetKind.Immediate ? stop : path.At ?? target.AsLsn ?? default;
            return at.Position / archive.SegmentSize;
        }

        // A busy server fills dozens of segments within the tolerance, and each takes a second to read. So this goes
        // back from the one that was archived at the target, until a segment begins with a commit that is kept.
        var earliest = FirstArchived(time - s_clockDifference);
        var likely = Math.Min(FirstArchived(time), span.Span.Last.Number);
        for (var number = likely; number > earliest && number > likely - MostSegmentsRead; number--)
        {
            if (archive.Segments.ContainsKey(span.Span.Way.At(number, archive.SegmentSize))
                && await commits(span.Window.Repository, span.Segment(number)).ConfigureAwait(false) is [var first, ..]
                && !IsBehind(first, target, path))
            {
                return number;
            }
        }

        return earliest;

        long FirstArchived(DateTimeOffset since)
        {
            var number = stop.Position / archive.SegmentSize;
            while (archive.Segments.TryGetValue(span.Span.Way.At(number, archive.SegmentSize), out var file)
                && file.Time < since)
            {
                number++;
            }

            return number;
        }
    }

    private async Task<WalCommit?> FirstAsync(WindowSpan span, long from, Predicate<WalCommit> isLost)
    {
        for (var number = from; number < from + MostSegmentsRead && number <= span.Span.Last.Number; number++)
        {
            var segment = span.Span.Way.At(number, span.Archive.SegmentSize);
            if (!span.Archive.Segments.ContainsKey(segment))
            {
                continue;
            }

            var ends = await commits(span.Window.Repository, span.Segment(number)).ConfigureAwait(false);
            if (ends.FirstOrDefault(commit => isLost(commit)) is { } found)
            {
                return found;
            }
        }

        return null;
    }
}
