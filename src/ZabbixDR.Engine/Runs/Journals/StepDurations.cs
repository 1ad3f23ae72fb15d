using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>
/// Estimates the durations of steps from earlier runs of the same recovery, by this user's journals.
/// </summary>
internal static class StepDurations
{
    private const int Newest = 5;

    /// <summary>The plan with the expected duration of each step, from the newest runs like it.</summary>
    public static DrPlan Expect(DrPlan plan, ILineFiles journals) => Expect(plan, SharedReads.Read(
        (typeof(StepDurations), plan.Runbook),
        () => KnownRuns.ReadHere(journals, run => IsModel(run, plan)).Take(Newest).ToList()));

    /// <summary>The plan with the expected duration of each step, from known runs.</summary>
    public static DrPlan Expect(DrPlan plan, IEnumerable<RunHistory> known)
    {
        var medians = known.Where(run => IsModel(run, plan))
            .SelectMany(run => run.Plan.Steps.Select(step => (Type: step.GetType(), Last: run.Last(step))))
            .Where(step => step.Last is { Status: DrStepStatus.Done or DrStepStatus.AlreadyDone, Elapsed: not null })
            .GroupBy(step => step.Type, step => step.Last!)
            .ToDictionary(type => type.Key, type => (TimeSpan?)Median([.. Counting(type).Order()]));
        return plan with
        {
            Steps = [.. plan.Steps.Select(step => step with { Expected = medians.GetValueOrDefault(step.GetType()) })],
        };
    }

    private static bool IsModel(RunHistory run, DrPlan plan) => run.HasSucceeded && run.Plan.Runbook == plan.Runbook
        && DeploymentIdentity.Of(run.Plan).IsSameAs(DeploymentIdentity.Of(plan));

    // A step that only verifies is always done already. For any other, such a run says nothing about its work.
    private static IEnumerable<TimeSpan> Counting(IEnumerable<JournalLine> ends) =>
        ends.GroupBy(end => end.Status == DrStepStatus.Done, end => end.Elapsed!.Value).MaxBy(done => done.Key)!;

    private static TimeSpan Median(IReadOnlyList<TimeSpan> sorted) =>
        (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2;
}
