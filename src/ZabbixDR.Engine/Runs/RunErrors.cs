using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Runs;

/// <summary>The errors of a run that stopped. Each says how the nodes stand and what the user can do.</summary>
internal sealed class RunErrors(RunHistory history)
{
    private DrPlan Plan => history.Plan;

    /// <error>A step failed. The run keeps its lock, and the error lists the ways to continue.</error>
    public DrException StepFailed(DrPlanStep? step, DrException failure, RunLeftovers found) => DrException.Of(
        failure.Kind,
        step?.Node ?? failure.Node,
        Tried(step),
        string.Join(' ', history.EarlierFailures.Prepend(Cause(step, failure))),
        $"{new RunOptions(history, found).Advice} The run keeps its lock until then. {NodesNow()}",
        failure);

    /// <error>Another operator has taken over or abandoned the run.</error>
    public DrException RunTakenOver(DrException failure) => DrException.Of(
        DrErrorKind.Busy,
        failure.Node,
        Tried(null),
        $"another operator has taken over the run, or abandoned it ({failure.Finding.TrimEnd('.')})",
        $"Do nothing here. Get-DrRun {Plan.Id} and Get-DrLock show who is working on it, and its progress.",
        failure);

    /// <error>The run failed before it changed anything in use.</error>
    public DrException NothingBegun(DrPlanStep? step, DrException failure, string? kept)
    {
        var again = failure.Id == nameof(StepStopped) ? "You can start again." : "Fix the cause and start again.";
        var next = new RunOptions(history, RunLeftovers.None).Instead;
        var release = kept is null
            ? "The lock is released."
            : $"The lock could not be released everywhere ({kept.TrimEnd('.')}). "
                + $"To remove it: {RunCommands.Abandon(Plan.Id)}.";
        return DrException.Of(
            failure.Kind,
            step?.Node ?? failure.Node,
            Tried(step),
            Cause(step, failure),
            $"{release} {next?.Advise(next.Command) ?? again}",
            failure).After(ChangeReport.NothingInUse);
    }

    /// <summary>The message after Ctrl+C. Unless a step has failed too, there is no cause to fix.</summary>
    public string AfterStop(DrException told)
    {
        var options = new RunOptions(history, RunLeftovers.None);
        if (told is not { Id: nameof(StepFailed), InnerException: DrException { Id: nameof(StepStopped) } }
            || options.Choice is not { Action: RunAction.Resume, Command: var resume }
            || history.EarlierFailures.Count > 0)
        {
            return told.Message;
        }

        var steps = Plan.Steps.Select(step => (Step: step, history.Result(step).Status)).ToList();
        var fenced =
            from node in steps.GroupBy(one => one.Step.Node)
            from unit in FenceUnit.FencedBy([.. node])
            select (node.Key, $"{unit} is stopped and blocked.");
        string?[] lines =
        [
            $"The run was stopped by the user after {steps.Count(one => IsDone(one.Status))} of {steps.Count} steps.",
            .. NameList.ByText(fenced),
            "It keeps its lock until you choose:",
            $"  to resume:    {resume}",
            options.Undo is { } undo ? $"  to roll back: {undo}" : null,
            $"  to abandon:   {options.Abandon}; Get-DrScenario",
        ];
        return string.Join('\n', lines.OfType<string>());
    }

    private string Tried(DrPlanStep? step)
    {
        var run = $"{Plan.Title} (run {Plan.Id})";
        return step is null ? run : $"Step {step.Id} of {run}";
    }

    // The error of the run already says which step failed, and where. The step's own error need not say it again.
    private static string Cause(DrPlanStep? step, DrException failure) =>
        step is not null && (failure.Tried, failure.Node) == (step.What, step.Node)
            ? $"{step.What}: {failure.Outcome}"
            : failure.Message;

    // One line for each node on which the run has begun a step.
    private string NodesNow()
    {
        var results = Plan.Steps.Select(step => (Step: step, history.Result(step).Status)).ToList();
        var nodes = results.Where(result => result.Step.Node is not null)
            .GroupBy(result => result.Step.Node!, StringComparer.Ordinal)
            .Where(node => node.Any(result => result.Status != DrStepStatus.Waiting))
            .Select(node => $"\n  {node.Key}: {Describe([.. node])}");
        var done = results.Count(result => IsDone(result.Status));
        return $"{done} of {results.Count} steps are done. By node:{string.Concat(nodes)}";
    }

    private static string Describe(IReadOnlyList<(DrPlanStep Step, DrStepStatus Status)> steps)
    {
        var (last, status) = steps.Last(step => step.Status != DrStepStatus.Waiting);
        var state = IsDone(status) ? "done" : "begun";
        var maybe = last is FenceUnit && !IsDone(status) ? "possibly " : "";
        var fenced = FenceUnit.FencedBy(steps) is { Count: > 0 } units
            ? $"; {maybe}stopped and blocked: {string.Join(", ", units)}"
            : "";
        var done = steps.Count(step => IsDone(step.Status));
        return $"{done} of {steps.Count} steps done, the last one {state}: {last.What}{fenced}";
    }

    private static bool IsDone(DrStepStatus status) => status is DrStepStatus.Done or DrStepStatus.AlreadyDone;

    /// <error>The commands of a step succeeded, but its postcondition is not met.</error>
    public static DrException StepUnproven(DrPlanStep step, StepState state) => DrException.Of(
        DrErrorKind.InvalidData,
        step.Node,
        step.What,
        $"its commands reported no failure, but the step is not done: {state.Detail}",
        $"The step is done when this is true: {step.Proof}");

    /// <error>A step made no progress within its time limit.</error>
    public static DrException StepTimedOut(DrPlanStep step, string lastState, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        step.Node,
        step.What,
        $"it was not done after {step.TimeLimit.TotalSeconds:0} s without progress; last state: {lastState}",
        "Check the node: the work may still be in progress.",
        cause);

    /// <error>The user interrupted the run.</error>
    public DrException StepStopped(DrPlanStep? step, Exception? cause) => DrException.Of(
        DrErrorKind.Precondition,
        step?.Node,
        step?.What ?? Plan.Title,
        "it was stopped by the user",
        "A resumed run first checks the current state.",
        cause);
}
