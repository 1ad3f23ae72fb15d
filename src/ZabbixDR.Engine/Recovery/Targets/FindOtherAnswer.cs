using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>
/// Checks whether a target also exists on a timeline that the cluster has left. After a recovery, the current timeline
/// has no commits between the recovery target and the time of the recovery. Only the timeline that was left has the
/// data of that period.
/// </summary>
/// <param name="windows">The recovery windows.</param>
/// <param name="path">The windows that the path was chosen from.</param>
/// <param name="commits">
/// Reads the commits and aborts in a segment, by the repository's number and the segment's name.
/// </param>
internal sealed class FindOtherAnswer(
    RecoveryWindows windows, ChooseRecoveryPath path, ReadCommits commits)
{
    /// <summary>Runs the check.</summary>
    /// <param name="target">The recovery target.</param>
    /// <param name="chosen">The path along the cluster's current timeline.</param>
    /// <returns>The refusal that names both timelines; null if the target is unambiguous.</returns>
    public async Task<RecoveryVerdict?> RunAsync(RecoveryTarget target, RecoveryPath chosen)
    {
        var own = windows.SpanOf(chosen);
        if (own is not null && target.AsTime is { } time)
        {
            return await AtAsync(time, own).ConfigureAwait(false);
        }

        return own is not null && target.AsLsn is { } lsn ? At(lsn, own) : null;
    }

    // Goes backwards from the newest fork. After the first fork that is older than the target, the timeline has all
    // commits.
    private async Task<RecoveryVerdict?> AtAsync(DateTimeOffset time, WindowSpan own)
    {
        var others = path.Others.Where(path.Covers).ToList();

        // A timeline that the cluster itself has left has the original data. The timeline of a copy counts only if
        // there is no such timeline: it may have been the cluster's before two recoveries.
        if (others.Exists(IsLeft))
        {
            others.RemoveAll(window => !IsLeft(window));
        }

        var reader = new ReadFork(segment => commits(own.Window.Repository, segment));
        var forks = own.Span.Way.Forks.Where(fork => fork.At >= own.Window.FromLsn).ToList();
        foreach (var fork in forks.Where(fork => fork.IsUndoing || others.Count > 0).Reverse())
        {
            var (left, leftAt, began) = await reader.RunAsync(own, fork).ConfigureAwait(false);
            if (time >= began)
            {
                return null;
            }

            if (time >= left)
            {
                // Patroni promotes the server after a recovery, which forks again. Forks without a commit between them
                // are one event.
                var first = forks.Where(one => one.At > leftAt && one.At <= fork.At)
                    .OrderByDescending(one => one.IsUndoing).FirstOrDefault(fork);
                var isAmbiguous = others.Count > 0 || (first.IsUndoing && began is not null);
                return isAmbiguous ? TwoAnswers(TargetTime.Text(time), own, first, left, others) : null;
            }
        }

        return null;
    }

    private static bool IsLeft(PgRecoveryWindow window) => window.Branch == PgTimelineBranch.Left;

    private RecoveryVerdict? At(PgLsn lsn, WindowSpan own)
    {
        var others = windows.Spans.Where(span => IsLeft(span.Window) && path.Covers(span.Window))
            .Where(span => span.Span.Way.PartsFrom(own.Span.Way) < lsn)
            .Select(span => span.Window.Timeline).Distinct().ToList();
        return others.Count == 0 ? null : RecoveryVerdict.Ambiguous(
            $"the position {lsn} exists twice: on the current timeline {own.Window.Timeline}, and on timeline "
                + $"{string.Join(" and ", others)}, which the database has left",
            "Specify the timeline that you mean with -TargetTimeline.");
    }

    private static RecoveryVerdict TwoAnswers(
        string time, WindowSpan own, TimelineFork fork, DateTimeOffset left, List<PgRecoveryWindow> others)
    {
        var current = own.Window.Timeline;
        var timelines = others.Select(window => window.Timeline).Distinct().Order().ToList();
        var cause = fork.IsUndoing ? "a recovery" : "a failover";
        var state = $"the current timeline {current} has the data of {TargetTime.Text(left)} for that time, "
            + $"since {cause} left timeline {fork.Parent} there";
        if (timelines.Count == 0)
        {
            return RecoveryVerdict.Ambiguous(
                $"the original data of {time} is no longer archived: {state}",
                $"To recover to the data of the current timeline, add -TargetTimeline {current}.");
        }

        var options = timelines.Append(current).Select(timeline => $"-TargetTimeline {timeline}");
        return RecoveryVerdict.Ambiguous(
            $"there are two states for {time}: {state}; "
                + $"timeline {string.Join(" or ", timelines)} has the original data",
            $"Specify the one that you mean: {string.Join(" or ", options)}.");
    }
}
