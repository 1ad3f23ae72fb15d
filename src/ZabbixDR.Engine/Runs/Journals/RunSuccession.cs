using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>Finds which run has undone or overtaken which. Every release's journals have what that needs.</summary>
internal static class RunSuccession
{
    public static void Relate(IReadOnlyCollection<RunHistory> histories)
    {
        // A run that never took the lock has changed nothing. Of several undos of one run, the last one counts.
        var begun = histories.Where(run => Takings(run).Any()).OrderBy(run => run.Lines[0].At).ToList();
        foreach (var undos in begun.Where(run => run.Plan.Undoes is not null).GroupBy(run => run.Plan.Undoes))
        {
            foreach (var undone in histories.Where(run => run.Plan.Id == undos.Key).Concat(undos.SkipLast(1)))
            {
                (undone.UndoneBy, undone.Undo) = (undos.Last().Plan.Id, undos.Last());
            }
        }

        // The undo of a run that failed before its first change only deletes its copies. That is safe at any time.
        var changing = begun.FindAll(run => run.HasChangedAnything);
        var reverted = begun.Where(run => run.HasSucceeded).Select(run => run.Plan.Undoes).ToHashSet();
        foreach (var run in histories.Where(run => run.HasChangedAnything || run.Status != DrRunStatus.Abandoned))
        {
            // Runs that have succeeded can be undone one after the other, the newest first.
            var others = changing.Where(other =>
                Original(other) != Original(run) && !(run.HasSucceeded && reverted.Contains(Original(other))));
            run.OvertakenBy = others.FirstOrDefault(other => IsAfter(other, run) && Conflict(run, other))?.Plan.Id;
        }
    }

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

    private static string Original(RunHistory run) => run.Plan.Undoes ?? run.Plan.Id;

    // A restore of configuration files depends on no data and no role. Only a run on the same files interferes.
    private static bool Conflict(RunHistory one, RunHistory other)
    {
        return !(ChangesOnlyFiles(one) || ChangesOnlyFiles(other)) || Files(one).Intersect(Files(other)).Any();

        static bool ChangesOnlyFiles(RunHistory run) => run.Plan.Request is RecoveryRequest { ChangesOnlyFiles: true };

        static IEnumerable<(string?, string)> Files(RunHistory run) =>
            run.Plan.Steps.OfType<NodeStep>()
                .SelectMany(step => step.ReplacesFiles(), (step, path) => (step.Node, path));
    }
}
