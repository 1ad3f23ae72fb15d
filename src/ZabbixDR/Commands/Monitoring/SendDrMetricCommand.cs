using ZabbixDR.Engine.Monitoring;

namespace ZabbixDR.Commands.Monitoring;

/// <summary>Sends the results of Test-DrReadiness to the active Zabbix server.</summary>
/// <remarks>
/// <para>Run Install-DrMonitoring first. The scheduled job Readiness then sends the results automatically. Each check
/// is one item, with the worst of its results. Fail, Error and Warn open a problem with the remedy; an accepted finding
/// opens none. It also sends the verdict, the scheduled jobs, and for each repository the backup age and the recovery
/// window.</para>
/// <para>It tries each node with role zabbix-server, by default through SSH. monitoring.zabbix of the topology has the
/// route, the port, and a pre-shared key or certificates. Zabbix refuses values until it has discovered their items, so
/// the first run waits for that.</para>
/// <para>A filtered pipeline updates only the checks that it contains. It sends no verdict and does not close the
/// problem about missing results. If only some results of a check arrive, they are sent only if they are Fail or
/// Error.</para>
/// </remarks>
/// <example>
/// <code>Test-DrReadiness | Send-DrMetric</code>
/// <para>Runs all checks, and sends their results.</para>
/// </example>
/// <example>
/// <code>Test-DrReadiness backup.* | Send-DrMetric</code>
/// <para>Closes the problems of these checks after a repair. The other checks stay as they are.</para>
/// </example>
/// <example>
/// <code>Test-DrReadiness | Send-DrMetric -AllReceivers</code>
/// <para>Does what the scheduled job does.</para>
/// </example>
/// <seealso cref="InstallDrMonitoringCommand"/>
/// <seealso cref="ExportDrMetricCommand"/>
/// <seealso cref="Checks.TestDrReadinessCommand"/>
[Cmdlet(
    VerbsCommunications.Send, "DrMetric",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low, DefaultParameterSetName = "Check")]
[OutputType(typeof(DrMetricDelivery))]
public sealed class SendDrMetricCommand : MetricCmdlet
{
    /// <summary>
    /// Also writes the Prometheus file, and calls the heartbeat URL and the hook, if the monitoring section of the
    /// topology names them. Without monitoring.zabbix, a Zabbix that is down or lacks the host does not cause an error.
    /// </summary>
    [Parameter]
    public SwitchParameter AllReceivers { get; set; }

    /// <summary>
    /// Maximum time to wait until Zabbix has loaded the host and its items, such as 5m; up to 49d. Default: 3 minutes.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = SendMetrics.DefaultTimeLimit;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var sending = new SendMetrics(Deployment, await ReportAsync(cancellation));
        if (AskToChange(SendMetrics.Describe(Deployment.Topology, AllReceivers), "Send the results") is null)
        {
            return;
        }

        using var progress = Progress("Sending the results");
        await sending.RunAsync(AllReceivers, Timeout, progress, cancellation);
        WriteObject(sending.Deliveries, enumerateCollection: true);
        foreach (var delivery in sending.Deliveries.Where(delivery => delivery.RefusedCount > 0))
        {
            WriteWarning($"Zabbix refused {delivery.RefusedCount} values. Their items may be disabled. "
                + "After an upgrade of the module, run Install-DrMonitoring.");
        }

        WriteFailuresLast(sending.Failures);
    }
}
