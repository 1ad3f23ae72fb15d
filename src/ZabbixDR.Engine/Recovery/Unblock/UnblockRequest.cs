using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Unblock;

/// <summary>The request to lift the blocks that runs have left.</summary>
/// <param name="Nodes">The nodes; none for all.</param>
/// <param name="Fenced">Sites and nodes that do not answer, and that the operator has fenced.</param>
/// <param name="Force">Whether the only named node may lead without proof that it has the newest data.</param>
public sealed record UnblockRequest(IReadOnlyList<string> Nodes, IReadOnlyList<string> Fenced, bool Force)
    : RecoveryRequest
{
    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        UnblockPlan.MakeAsync(deployment, this, run, cancellation);

    internal override PlanOutline Outline(DrPlan plan) => new(
        "the data from before the blocking run. What that run has restored and never used is deleted or moved aside",
        "none: no working service is stopped",
        PlanOutline.NoRollback);

    // The run does not wait for the services, so it sees neither the end of the outage nor the loss.
    internal override RunFigures Measure(RunHistory history) => new();
}
