using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Switchback;

/// <summary>The request to move the service to a site while all is well.</summary>
/// <param name="To">The site.</param>
/// <param name="TimeLimit">The maximum duration of each step.</param>
public sealed record SwitchbackRequest(string To, TimeSpan TimeLimit) : RecoveryRequest
{
    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        SwitchbackPlan.MakeAsync(deployment, this, run, cancellation);
}
