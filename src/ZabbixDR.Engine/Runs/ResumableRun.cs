using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs;

/// <summary>Finds a run, and refuses it if it must not be resumed.</summary>
public static class ResumableRun
{
    /// <summary>The plan of a run, with only the steps that are not done yet, and with what they lose now.</summary>
    /// <exception cref="DrException">
    /// <c>RunNotFound</c>, those of <see cref="RunRefusals"/>, and that of a needed node that does not answer.
    /// </exception>
    public static async Task<PlanSummary> FindRestAsync(
        DeploymentSession deployment, ResumeRequest request, CancellationToken cancellation)
    {
        var (history, loss) = await FindAsync(deployment, request, cancellation).ConfigureAwait(false);
        return PlanSummary.OfRest(history, loss?.Text);
    }

    /// <inheritdoc cref="FindRestAsync" path="/exception"/>
    internal static async Task<(RunHistory History, ResumeLoss? Loss)> FindAsync(
        DeploymentSession deployment, ResumeRequest request, CancellationToken cancellation)
    {
        var found = await ReadLeftovers.AllAsync(deployment, request.Fenced, cancellation, request.Run)
            .ConfigureAwait(false);
        var history = found.Find(request.Run) ?? throw KnownRuns.RunNotFound(request.Run);
        history = request.SkipsBackup ? WithoutBackup(history) : history;
        var options = new RunOptions(history, found);
        if (options.NoResume is { } refusal)
        {
            throw refusal;
        }

        var dropped = options.Missing.Intersect(request.Fenced).ToList();
        if (dropped.Count > 0 && !options.CanDrop(dropped))
        {
            throw RunRefusals.RunNeedsNode(request.Run, dropped, options.Advice);
        }

        history = history.Dropping(request.Fenced.Except(history.LeftOut));
        options.RequireNodesOf(history.StepsLeft);
        var loss = history is { HasSucceeded: false, Plan.Request: RecoveryRequest recovery }
            ? await recovery.ReadLossAsync(deployment, history, found, cancellation).ConfigureAwait(false)
            : null;
        return loss is { ExceedsConsent: true } && !request.AcceptsLoss
            ? throw RunRefusals.LossHasGrown(request.Run, loss.Text, options)
            : (history, loss);
    }

    private static RunHistory WithoutBackup(RunHistory history) =>
        history.FinalBackup is null ? throw RunHasNoFinalBackup(history.Plan) : history.SkippingBackup();

    /// <error>-SkipBackup was given for a run that takes no backup after its point of no return.</error>
    private static DrException RunHasNoFinalBackup(DrPlan plan) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Resuming run {plan.Id} without its final backup",
        plan.Steps.Any(step => step is IBackupStep)
            ? "its later steps need the backup: Patroni builds a standby from it"
            : "the run takes no backup",
        "Omit -SkipBackup.");
}
