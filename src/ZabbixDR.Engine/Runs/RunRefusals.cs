using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs;

/// <summary>The errors of a run that cannot be resumed or undone. <see cref="RunOptions"/> chooses them.</summary>
internal static class RunRefusals
{
    private const string ByHand = "To undo it by hand, follow the Undo text of each step in the plan.";
    private const string WayOn = "Get-DrScenario names the next command.";

    /// <error>Another run is rolling this run back, or has done so.</error>
    public static DrException RunUndone(string run, string undo) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Checking the run {run}",
        $"run {undo} is undoing it, or has undone it",
        $"See Get-DrRun {undo}. If that run stopped early, Get-DrScenario names the next command. "
            + $"To start a new undo instead, first abandon that run: {RunCommands.Abandon(undo)}");

    /// <error>The run ended before it changed anything in use, so there is nothing to resume.</error>
    public static DrException RunNeverBegan(string run) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Resuming the run {run}",
        "it ended before it changed anything in use",
        "Start again with the original command. It makes a new plan from the current state.");

    /// <error>The run has succeeded, so there is nothing to resume or to abandon.</error>
    public static DrException RunHasSucceeded(string run) => DrException.Of(
        DrErrorKind.Precondition, null, $"Checking the run {run}", "it has already succeeded", "Get-DrRun shows it.");

    /// <error>An operator has abandoned the run, so it cannot be resumed.</error>
    public static DrException RunAbandoned(JournalLine line) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Resuming the run {line.Run}",
        $"{line.Operator} abandoned it at {line.At:u} ({line.Facts![JournalLine.AbandonedFact]})",
        WayOn);

    /// <error>A later run or a new primary has superseded the run. Its steps could destroy newer data.</error>
    public static DrException RunOvertaken(string run, Supersession overtaking) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Checking the run {run}",
        $"{overtaking.Evidence}, so its steps could destroy newer data",
        WayOn);

    /// <error>The deployment has changed during the run, so that the run can only be abandoned.</error>
    public static DrException RunCannotContinue(string run, string why) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Checking the run {run}",
        why,
        $"It can be neither resumed nor undone. Abandon it: {RunCommands.Abandon(run)}. "
            + $"Get-DrRun {run} shows its error, which says what to do afterwards.");

    /// <error>A host of the run was replaced, and has none of the changes that the run made there.</error>
    public static DrException RunHostReplaced(string run, string node) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Resuming the run {run}",
        $"{node} has neither its lock nor its journal, so it is a new host",
        WayOn);

    /// <error>A node that the run leaves out as fenced answers again.</error>
    public static DrException FencedNodeIsBack(string run, string node) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Resuming the run {run}",
        $"{node} was fenced for it, and is powered on again",
        WayOn);

    /// <error>-Fenced names a node without which the run cannot finish.</error>
    public static DrException RunNeedsNode(string run, IEnumerable<string> nodes, string advice) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Continuing the run {run}",
        $"it cannot finish without {string.Join(", ", nodes)}",
        advice);

    /// <error>The resumed run would lose more than its operator has agreed to, and -AcceptLoss is missing.</error>
    public static DrException LossHasGrown(string run, string loss, RunOptions options) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Resuming the run {run}",
        $"it would lose more than was agreed to: {loss}",
        $"To accept that, add -AcceptLoss. Otherwise run {options.Undo ?? options.Abandon}.");

    /// <error>The undo would wait for a primary, and etcd has no quorum.</error>
    public static DrException UndoNeedsQuorum(string run) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Planning the undo of run {run}",
        "etcd has no quorum, so Patroni cannot elect a primary",
        WayOn);

    /// <error>This kind of recovery cannot be rolled back.</error>
    public static DrException UndoUnknown(RunHistory run) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Planning the undo of run {run.Plan.Id}",
        $"the runbook {run.Plan.Runbook} has no undo",
        Finish(run) + ByHand);

    /// <error>The run cannot be rolled back: its old data is gone, or it passed the point of no return.</error>
    public static DrException NothingToGoBackTo(RunHistory undone, DrPlanStep begun) => DrException.Of(
        DrErrorKind.Precondition,
        begun.Node,
        $"Planning the undo of run {undone.Plan.Id}",
        $"it is past the point of no return ({begun.What}): later writes are only in the new data",
        Finish(undone) + ((undone.Plan.Request as UndoableRequest)?.InsteadOfUndo(undone) is { } instead
            ? Release(undone) + instead
            : ByHand));

    // An unfinished run holds the lock, so another recovery would be refused.
    private static string Release(RunHistory run) => run.HasSucceeded || run.Abandonment is not null
        ? ""
        : $"Another recovery can start only after Resume-DrRun or {RunCommands.Abandon(run.Plan.Id)}. ";

    private static string Finish(RunHistory run) => run.HasSucceeded ? "" : "Get-DrScenario shows the next step. ";
}
