namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>Finds a plan's steps by their type, and puts them together.</summary>
internal static class PlanSteps
{
    /// <summary>The first step of a type. The plan must have one.</summary>
    public static TStep Step<TStep>(this DrPlan plan)
        where TStep : RunStep => plan.Steps.OfType<TStep>().First();

    /// <summary>The first step of a type; null if the plan has none.</summary>
    public static DrPlanStep? First<TStep>(this DrPlan plan)
        where TStep : DrPlanStep => plan.Steps.OfType<TStep>().FirstOrDefault();

    /// <summary>Lets the nodes work at the same time. Each node does its steps in the given order.</summary>
    public static IEnumerable<DrPlanStep> InParallel(IEnumerable<DrPlanStep?> steps) =>
        steps.OfType<DrPlanStep>().Select((step, index) => step with { Parallel = index > 0 });

    /// <summary>
    /// Lets lists of steps run at the same time, whatever their nodes. A list may contain steps of
    /// <see cref="InParallel"/>, but no further lanes.
    /// </summary>
    public static IEnumerable<DrPlanStep> SideBySide(params IEnumerable<DrPlanStep?>[] lanes)
    {
        var used = lanes.Select(lane => lane.OfType<DrPlanStep>().ToList()).Where(lane => lane.Count > 0).ToList();
        return used is [var only]
            ? only
            : used.SelectMany((lane, index) => lane.Select(step => step with { Lane = index + 1 }));
    }
}
