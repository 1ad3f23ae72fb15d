using System.Management.Automation;
using ZabbixDR.Engine.Checks.Management;
using ZabbixDR.Pipeline.Cmdlets;

namespace ZabbixDR.Commands.Checks;

/// <summary>Leaves the management host's readiness results on the nodes, for a pipeline on another machine.</summary>
/// <remarks>
/// <para>Only the management host sees its snapshots, archives, runbook and scheduled jobs. This command runs their
/// checks, and those that need the profile Operate. It writes the results to /var/lib/zabbixdr on each PostgreSQL node.
/// With the profile Observe, Test-DrReadiness reads them there until they are older than readiness.maxRecordAge, by
/// default 3 hours.</para>
/// <para>The scheduled job Readiness runs this command. Run it yourself to show a repair to the pipeline at once. A
/// node that does not get the record is a non-terminating error.</para>
/// </remarks>
/// <example>
/// <code>
/// Save-EtcdSnapshot
/// Publish-DrReadiness
/// </code>
/// <para>Saves a snapshot, and lets the pipeline know.</para>
/// </example>
/// <seealso cref="TestDrReadinessCommand"/>
/// <seealso cref="Schedules.InstallDrScheduleCommand"/>
[Cmdlet(VerbsData.Publish, "DrReadiness", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
public sealed class PublishDrReadinessCommand : DeploymentCmdlet
{
    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        if (AskToChange(PublishReadiness.TargetOf(Deployment.Topology), "Write readiness results") is not { } permit)
        {
            return;
        }

        foreach (var failure in await PublishReadiness.RunAsync(Deployment, permit, cancellation))
        {
            WriteFailure(failure);
        }
    }
}
