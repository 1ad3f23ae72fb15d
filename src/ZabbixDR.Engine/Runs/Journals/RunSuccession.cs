namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>Finds which run has undone or overtaken which. Every release's journals have what that needs.</summary>
internal static class RunSuccession
{
    /// <summary>Sets which run has undone or overtaken each of some runs.</summary>
    /// <param name="histories">The runs, together with all runs that have the same <see cref="Original"/>.</param>
    /// <param name="all">All runs of the deployment. Their outlines are enough.</param>
    /// <param name="effectOf">Reads what one of <paramref name="all"/> changes; null if that is unknown.</param>
    public static async Task RelateAsync(
        IReadOnlyCollection<RunHistory> histories, IEnumerable<RunHistory> all,
        Func<RunHistory, Task<RunEffect?>> effectOf)
    {
        RelateUndos(histories);
        var begun = Begun(all);
        var reverted = begun.Where(run => run.HasSucceeded).Select(run => run.Plan.Undoes).ToHashSet();

        // The undo of a run that failed before its first change only deletes its copies. That is safe at any time.
        foreach (var run in histories.Where(run => run.HasChangedAnything || run.Status != DrRunStatus.Abandoned))
        {
            // Runs that have succeeded can be undone one after the other, the newest first.
            var others = begun.Where(other =>
                Original(other) != Original(run) && !(run.HasSucceeded && reverted.Contains(Original(other))));
            var own = RunEffect.Of(run);
            run.OvertakenBy = null;
            foreach (var later in others.Where(other => IsAfter(other, run)))
            {
                if ((await effectOf(later).ConfigureAwait(false))?.Overtakes(own) is true)
                {
                    run.OvertakenBy = later.Plan.Id;
                    break;
                }
            }
        }
    }

    /// <summary>Sets which run has undone which. Of several undos of one run, the last one counts.</summary>
    public static void RelateUndos(IReadOnlyCollection<RunHistory> histories)
    {
        foreach (var undos in Begun(histories).Where(run => run.Plan.Undoes is not null).GroupBy(Original))
        {
            foreach (var undone in histories.Where(run => run.Plan.Id == undos.Key).Concat(undos.SkipLast(1)))
            {
                (undone.UndoneBy, undone.Undo) = (undos.Last().Plan.Id, undos.Last());
            }
        }
    }

    /// <summary>The id of the run that an undo undoes, or else the run's own.</summary>
    public static string Original(RunHistory run) => run.Plan.Undoes ?? run.Plan.Id;

    /// <summary>Whether a run has held the lock after another one began.</summary>
    public static bool IsAfter(RunHistory later, RunHistory earlier)
    {
        // The clocks of two management hosts may differ, but a node's fencing token only grows. It starts again on a
        // new host, so it orders only runs that have locked a common node.
        var (last, first) = (Takings(later).LastOrDefault(), Takings(earlier).FirstOrDefault());
        var shareNode = later.FoundAt.Intersect(earlier.FoundAt).Any(place => place != RunHistory.Here);
        return shareNode && first is not null && last?.Fence != first.Fence
            ? last?.Fence > first.Fence
            : last?.At > (first ?? earlier.Lines[0]).At;
    }

    private static IEnumerable<JournalLine> Takings(RunHistory run) =>
        run.Lines.Where(line => line.Event == JournalEvent.Taken);

    // A run that never took the lock has changed nothing.
    private static List<RunHistory> Begun(IEnumerable<RunHistory> runs) =>
        [.. runs.Where(run => Takings(run).Any()).OrderBy(run => run.Lines[0].At)];
}
