using ZabbixDR.Engine.Checks.Management;

namespace ZabbixDR.Commands.Checks;

/// <summary>Stores the management host's readiness results on the nodes, for a pipeline on another machine.</summary>
/// <remarks>
/// <para>Only the management host sees its snapshots, archives, runbook and scheduled jobs. This command runs their
/// checks, and those that need the Operate profile. It writes the results to /var/lib/zabbixdr on each PostgreSQL node.
/// With the Observe profile, Test-DrReadiness reads them there until they are older than readiness.maxRecordAge, by
/// default 3 hours.</para>
/// <para>The scheduled job Readiness runs this command. Run it yourself so that the pipeline sees a repair immediately.
/// A node to which the record cannot be written causes a non-terminating error.</para>
/// </remarks>
/// <example>
/// <code>
/// Backup-DrConfiguration
/// Publish-DrReadiness
/// </code>
/// <para>Backs up the configuration, and publishes the new results for the pipeline.</para>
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
