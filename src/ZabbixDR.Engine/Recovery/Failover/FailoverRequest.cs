using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>The request to continue the service at the site that is left.</summary>
/// <param name="To">The site that is left.</param>
/// <param name="Fenced">Sites and nodes that do not answer, and that the operator has fenced.</param>
/// <param name="Force">Whether a server may be promoted that lacks commits.</param>
public sealed record FailoverRequest(string To, IReadOnlyCollection<string> Fenced, bool Force) : UndoableRequest
{
    internal override async Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        (await FailoverPlan.MakeAsync(deployment, this, run, cancellation).ConfigureAwait(false)).Plan;

    // Until the point of no return, the run only stops etcd.
    internal override Task<DrPlan> PlanUndoAsync(
        DeploymentSession deployment, RunHistory undone, string run, CancellationToken cancellation) =>
        EtcdRepairUndoPlan.MakeAsync(deployment, undone, run, cancellation);
}
