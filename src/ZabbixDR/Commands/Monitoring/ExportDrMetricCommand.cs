using ZabbixDR.Engine.Monitoring;

namespace ZabbixDR.Commands.Monitoring;

/// <summary>Writes the results of Test-DrReadiness to a file in Prometheus's text format.</summary>
/// <remarks>
/// <para>The file is for node_exporter's textfile collector. It is replaced atomically, so a reader never sees half of
/// it. It has the status of each check, the verdict, the scheduled jobs, and for each repository the time of the newest
/// backup and the recovery window. A figure that could not be read is left out. The scheduled job Readiness writes the
/// file in monitoring.prometheusFile of the topology.</para>
/// <para>A filtered pipeline updates only the checks that it contains. All other lines of the file stay. A file with
/// other content is not replaced (MetricFileForeign).</para>
/// </remarks>
/// <example>
/// <code>Test-DrReadiness | Export-DrMetric /var/lib/prometheus/node-exporter/zabbixdr.prom</code>
/// <para>Runs all checks, and writes their results.</para>
/// </example>
/// <example>
/// <code>Test-DrReadiness backup.* | Export-DrMetric ./zabbixdr.prom</code>
/// <para>Updates the checks of the backups in the file.</para>
/// </example>
/// <seealso cref="SendDrMetricCommand"/>
/// <seealso cref="Checks.TestDrReadinessCommand"/>
[Cmdlet(
    VerbsData.Export, "DrMetric",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low, DefaultParameterSetName = "Check")]
[OutputType(typeof(DrMetricDelivery))]
public sealed class ExportDrMetricCommand : MetricCmdlet
{
    /// <summary>
    /// Path of the file, in an existing directory. node_exporter reads only names that end with .prom.
    /// </summary>
    [Parameter(Mandatory = true, Position = 0)]
    [ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var (report, path) = (await ReportAsync(cancellation), FileSystemPath(Path));
        if (AskToChange(path, "Write the metrics") is not null)
        {
            WriteObject(PrometheusFile.Write(report, path));
        }
    }
}
