using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs;

/// <summary>Finds a run, and decides whether it can be resumed.</summary>
public static class ResumableRun
{
    /// <summary>The plan of a run, with only the steps that are not done yet.</summary>
    /// <exception cref="DrException">
    /// <c>RunNotFound</c>, <c>RunNeverBegan</c>, <c>RunHasSucceeded</c> if the run holds no lock any more, and
    /// <c>RunUndone</c>.
    /// </exception>
    public static async Task<PlanSummary> FindRestAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        PlanSummary.OfRest(await FindAsync(deployment, run, cancellation).ConfigureAwait(false));

    /// <inheritdoc cref="FindRestAsync" path="/exception"/>
    internal static async Task<RunHistory> FindAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation)
    {
        var (histories, _) = await KnownRuns.ReadAsync(deployment, cancellation).ConfigureAwait(false);
        var history = histories.FirstOrDefault(one => one.Plan.Id == run) ?? throw KnownRuns.RunNotFound(run);
        if (history.UndoneBy is { } undo)
        {
            throw RunUndone(run, undo);
        }

        if (history.Describe().Status == DrRunStatus.Abandoned)
        {
            throw RunNeverBegan(run);
        }

        if (history.HasSucceeded
            && !await DeploymentLock.IsHeldByAsync(deployment, run, cancellation).ConfigureAwait(false))
        {
            throw RunHasSucceeded(run);
        }

        OutdatedRun.RefuseResume(history);
        return history;
    }

    /// <error>Another run rolls this run back, or has done so.</error>
    internal static DrException RunUndone(string run, string undo) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Checking the run {run}",
        $"run {undo} undoes it, or has undone it",
        $"See Get-DrRun {undo}. If that run stopped early, continue it with Resume-DrRun {undo}. "
            + $"To start a new undo instead, first abandon that run: {LockErrors.Abandon(undo)}");

    /// <error>The run ended before it changed anything in use, so there is nothing to resume.</error>
    private static DrException RunNeverBegan(string run) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Resuming the run {run}",
        "it ended before it changed anything in use, and has released the lock",
        "Start again with the original command. It makes a new plan from the current state.");

    /// <error>The run has succeeded, so there is nothing to resume.</error>
    private static DrException RunHasSucceeded(string run) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Resuming the run {run}",
        "it has succeeded already",
        "Get-DrRun shows it.");
}
