using ZabbixDR.Engine.Deployment;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>The request to undo a run.</summary>
/// <param name="Run">The run's id.</param>
public sealed record UndoRequest(string Run) : RecoveryRequest
{
    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        UndoPlan.MakeAsync(deployment, Run, run, cancellation);
}
