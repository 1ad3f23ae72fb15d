using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>Plans the undo of a run, whether the run succeeded or stopped early.</summary>
public static class UndoPlan
{
    private const string ByHand = "To undo it by hand, follow the Undo text of each step in the plan.";

    /// <summary>Reads the state of the deployment and makes the plan. Changes nothing.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="run">The id of the run to undo.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="DrException">
    /// <c>RunNotFound</c>; <c>RunUndone</c> if another run undoes it or has undone it, and was not given up with its
    /// lock; <c>UndoUnknown</c> for a runbook without an undo; <c>NothingToGoBackTo</c>, <c>PlanUnconfirmed</c>, and
    /// the errors of a node that cannot be reached.
    /// </exception>
    public static Task<DrPlan> MakeAsync(DeploymentSession deployment, string run, CancellationToken cancellation) =>
        MakeAsync(deployment, run, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, string run, string id, CancellationToken cancellation)
    {
        var (histories, _) = await KnownRuns.ReadAsync(deployment, cancellation).ConfigureAwait(false);
        var history = histories.FirstOrDefault(one => one.Plan.Id == run) ?? throw KnownRuns.RunNotFound(run);
        if (history.UndoneBy is { } undo)
        {
            var isFinal = history.Plan.Undoes is not null || histories.First(one => one.Plan.Id == undo).HasSucceeded;
            if (isFinal || await DeploymentLock.IsHeldByAsync(deployment, undo, cancellation).ConfigureAwait(false))
            {
                throw ResumableRun.RunUndone(run, undo);
            }
        }

        OutdatedRun.RefuseUndo(history);
        if (history.WhyEnded is { } why)
        {
            throw RunCannotContinue(run, why);
        }

        if (history.PastReturn is { } begun)
        {
            throw NothingToGoBackTo(history, begun);
        }

        var request = history.Plan.Request as UndoableRequest ?? throw UndoUnknown(history);
        var plan = await request.PlanUndoAsync(deployment, history, id, cancellation).ConfigureAwait(false);
        history.RequireKnownTo(plan.Steps.Select(step => step.Node).OfType<string>());
        return plan;
    }

    /// <error>The deployment has changed during the run, so that the run can only be abandoned.</error>
    private static DrException RunCannotContinue(string run, string why) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Planning the undo of run {run}",
        $"it can be neither resumed nor undone: {why}",
        $"Abandon it: {LockErrors.Abandon(run)}. Get-DrRun {run} shows its error, which says what to do afterwards.");

    /// <error>This kind of recovery cannot be rolled back.</error>
    private static DrException UndoUnknown(RunHistory run) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Planning the undo of run {run.Plan.Id}",
        $"the runbook {run.Plan.Runbook} has no undo",
        Resume(run) + ByHand);

    /// <summary>The error for a run that is past its point of no return.</summary>
    /// <error>The run cannot be rolled back: its old data is gone, or it passed the point of no return.</error>
    private static DrException NothingToGoBackTo(RunHistory undone, DrPlanStep begun) => DrException.Of(
        DrErrorKind.Precondition,
        begun.Node,
        $"Planning the undo of run {undone.Plan.Id}",
        $"it is past the point of no return ({begun.What}): later writes are in the new cluster only",
        Resume(undone) + ((undone.Plan.Request as UndoableRequest)?.InsteadOfUndo(undone) ?? ByHand));

    private static string Resume(RunHistory run) =>
        run.HasSucceeded ? "" : $"Finish the run with Resume-DrRun {run.Plan.Id}. ";
}
