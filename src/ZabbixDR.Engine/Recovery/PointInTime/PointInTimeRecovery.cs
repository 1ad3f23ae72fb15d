using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>Runs a point-in-time recovery.</summary>
public static class PointInTimeRecovery
{
    /// <summary>
    /// Runs the plan. Undoes the run if the user declines the exchange of the data, or if the disk has too little room.
    /// </summary>
    /// <inheritdoc cref="RunControl.StartAsync"/>
    /// <returns>The result; null if the user has declined, and nothing of the run is left.</returns>
    public static async Task<PgPointInTimeRestore?> RunAsync(
        DeploymentSession deployment,
        DrPlan plan,
        ChangePermit permit,
        Action<DrStepResult> onStep,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        try
        {
            var run = await RunControl.StartAsync(deployment, plan, permit, onStep, messages, cancellation)
                .ConfigureAwait(false);
            return PointInTimeResult.Of(plan, run);
        }
        catch (DrException stopped) when (stopped.InnerException is DrException
        {
            Id: nameof(PointInTimeErrors.ExchangeDeclined) or nameof(PointInTimeErrors.CopyTooLarge),
        })
        {
            // The service was not touched yet. Nobody has to decide what becomes of such a run.
            var undo = await UndoPlan.MakeAsync(deployment, plan.Id, cancellation).ConfigureAwait(false);
            await RunControl.StartAsync(deployment, undo, permit, onStep, messages, cancellation)
                .ConfigureAwait(false);
            var why = (DrException)stopped.InnerException;
            return why.Id == nameof(PointInTimeErrors.ExchangeDeclined) ? null : throw why;
        }
    }
}
