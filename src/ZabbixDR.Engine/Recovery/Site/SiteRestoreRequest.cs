using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>The request to rebuild lost nodes on new hosts.</summary>
/// <param name="Archives">For each node, the absolute path of its configuration archive on this machine.</param>
public sealed record SiteRestoreRequest(IReadOnlyDictionary<string, string> Archives) : RecoveryRequest
{
    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        SiteRestorePlan.MakeAsync(deployment, this, run, cancellation);
}
