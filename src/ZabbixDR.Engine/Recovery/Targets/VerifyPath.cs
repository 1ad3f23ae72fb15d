using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Checks that PostgreSQL can take a chosen path, and that the target means one state only.</summary>
/// <param name="windows">The recovery windows.</param>
/// <param name="path">The windows that the path was chosen from.</param>
/// <param name="commits">
/// Reads the commits and aborts in a segment, by the repository's number and the segment's name.
/// </param>
internal sealed class VerifyPath(
    RecoveryWindows windows, ChooseRecoveryPath path, ReadCommits commits)
{
    /// <summary>Runs the checks.</summary>
    /// <param name="search">What was asked for.</param>
    /// <param name="verdict">The verdict so far.</param>
    /// <returns>The same verdict, or a refusal.</returns>
    public async Task<RecoveryVerdict> RunAsync(RecoverySearch search, RecoveryVerdict verdict)
    {
        if (verdict.Path is not { } chosen)
        {
            return verdict;
        }

        var own = windows.SpanOf(chosen);
        if (own is null || (chosen.Gap is not null && search.Target.Kind != RecoveryTargetKind.Latest))
        {
            return verdict;
        }

        if (search is { NewHost: not null, Target.AsTime: { } time } && own.Window.UpperEdgeIs != PgWindowEdge.Exact)
        {
            return search.Timeline is null ? FindOtherTimeline(chosen, own, time) ?? verdict : verdict;
        }

        var other = search.Timeline is null
            ? await new FindOtherAnswer(windows, path, commits).RunAsync(search.Target, chosen).ConfigureAwait(false)
            : null;
        return other ?? await FindClockSkewAsync(search.Target, chosen, own).ConfigureAwait(false) ?? verdict;
    }

    // Without the WAL, it is not known whether two timelines had parted before the target.
    private RecoveryVerdict? FindOtherTimeline(RecoveryPath chosen, WindowSpan own, DateTimeOffset time)
    {
        var isUndone = IsBeforeRollback(chosen.Set, own, time);
        var left = path.Others.FirstOrDefault(
            other => path.Covers(other) && (isUndone || other.Sets.Contains(chosen.Set.Label)));
        if (left is not null)
        {
            return RecoveryVerdict.Ambiguous(
                $"the timelines {chosen.Timeline} and {left.Timeline} both reach this time",
                $"For the database's latest timeline, add -TargetTimeline {chosen.Timeline}. For the one that a "
                + $"recovery or a promotion abandoned, add -TargetTimeline {left.Timeline}.");
        }

        return !isUndone ? FindUndonePeriod(chosen, own, time) : RecoveryVerdict.Ambiguous(
            $"the original data of {TargetTime.Text(time)} is no longer archived: the database was rolled back to "
                + $"{chosen.Set.Label} since, and timeline {chosen.Timeline} has the data of "
                + $"{TargetTime.Text(chosen.Set.StoppedAt)} for that time",
            $"To recover to the data of the current timeline, add -TargetTimeline {chosen.Timeline}.");
    }

    // The archive of a timeline that a recovery has left ends before that recovery, and no window has the time between.
    // The recovery began its own timeline before the segment of the fork was archived.
    private static RecoveryVerdict? FindUndonePeriod(RecoveryPath chosen, WindowSpan own, DateTimeOffset time)
    {
        var (way, size) = (own.Span.Way, own.Archive.SegmentSize);
        DateTimeOffset? Archived(long number) => own.Archive.Segments.GetValueOrDefault(way.At(number, size))?.Time;
        var forks = way.Forks.Where(fork => fork.IsUndoing && fork.At >= PgLsn.Parse(chosen.Set.LsnStop!)
            && time < Archived(fork.At.Position / size) && !(time < Archived((fork.At.Position / size) - 1)));
        return forks.ToList() is not [var first, ..] ? null : RecoveryVerdict.Ambiguous(
            $"a recovery left timeline {first.Parent} for an earlier state, possibly after {TargetTime.Text(time)}; "
                + $"timeline {chosen.Timeline} then has that earlier state for this time",
            $"To recover to the data of the current timeline, add -TargetTimeline {chosen.Timeline}. "
                + "Get-PgRecoveryWindow shows how far the other timelines reach.");
    }

    // The WAL of the timeline that a rollback to a kept set has left is expired, so no other window has that set. The
    // segment of the fork was archived soon after the rollback.
    private static bool IsBeforeRollback(PgBackRestBackup set, WindowSpan own, DateTimeOffset time) =>
        set.IsPastRetention && own.Span.Way.Forks.Any(fork =>
            fork.IsUndoing && fork.At >= PgLsn.Parse(set.LsnStop!)
            && own.Archive.Segments.GetValueOrDefault(
                own.Span.Way.At(fork.At.Position / own.Archive.SegmentSize, own.Archive.SegmentSize))?.Time > time);

    // PostgreSQL stops at the first commit that is stamped later than the target. After a failover to a server whose
    // clock is behind, that commit may come before others that are stamped earlier.
    private async Task<RecoveryVerdict?> FindClockSkewAsync(
        RecoveryTarget target, RecoveryPath chosen, WindowSpan own)
    {
        if (target.AsTime is not { } time)
        {
            return null;
        }

        var reader = new ReadFork(segment => commits(own.Window.Repository, segment));
        var start = PgLsn.Parse(chosen.Set.LsnStop!);
        foreach (var fork in own.Span.Way.Forks.Where(fork => !fork.IsUndoing && fork.At > start))
        {
            var (left, _, began) = await reader.RunAsync(own, fork).ConfigureAwait(false);
            if (began < left && time >= began && time < left)
            {
                return ClockSkewed(time, fork, began.Value, left);
            }
        }

        return null;
    }

    private static RecoveryVerdict ClockSkewed(
        DateTimeOffset time, TimelineFork fork, DateTimeOffset began, DateTimeOffset left) => RecoveryVerdict.Refused(
        $"{TargetTime.Text(time)} occurred twice: "
            + "the clocks of the servers differed at the failover to timeline "
            + $"{fork.Timeline}. The old primary committed until {TargetTime.Text(left)} by its clock, and the "
            + $"new one from {TargetTime.Text(began)} by its own. PostgreSQL would stop at the first of them",
        "Specify the position or the transaction with -TargetLsn or -TargetXid: "
            + "Find-PgRecoveryTarget -All lists them.");
}
