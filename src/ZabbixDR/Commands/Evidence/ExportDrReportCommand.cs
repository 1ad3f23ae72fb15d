using ZabbixDR.Engine.Evidence.Report;

namespace ZabbixDR.Commands.Evidence;

/// <summary>Writes a report on the readiness of the deployment, as one HTML page to hand over.</summary>
/// <remarks>
/// <para>The page has the verdict of Test-DrReadiness, what to fix first, a picture of the hosts, the recovery windows
/// with their gaps, size and duration of the backups, RPO and RTO beside their objectives, and the last restore drills
/// and recoveries. What cannot be read is marked as not known, with the reason.</para>
/// <para>The page is self-contained and has no scripts. It is suitable for a phone and for printing. It contains no
/// secrets, but it names hosts, addresses and weak points. The command changes nothing on the nodes, and succeeds
/// regardless of the verdict.</para>
/// </remarks>
/// <example>
/// <code>Export-DrReport ./report.html</code>
/// <para>Runs all readiness checks, and writes the report.</para>
/// </example>
/// <example>
/// <code>
/// $readiness = Test-DrReadiness -Summary
/// $readiness | Export-DrReport /srv/share/zabbix.html -Force
/// </code>
/// <para>Replaces an older report, with results that the script already has.</para>
/// </example>
/// <seealso cref="Checks.TestDrReadinessCommand"/>
/// <seealso cref="GetDrRecoveryObjectiveCommand"/>
/// <seealso cref="ExportDrRunbookCommand"/>
[Cmdlet(
    VerbsData.Export, "DrReport",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low, DefaultParameterSetName = "Check")]
[OutputType(typeof(FileInfo))]
public sealed class ExportDrReportCommand : DeploymentCmdlet
{
    private List<DrCheck>? _checks;
    private DateTimeOffset? _checkedAt;

    /// <summary>Path of the HTML file. Its directory is created if it does not exist.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>
    /// Results of Test-DrReadiness. If some are missing, the report names their checks and does not say Ready. Default:
    /// the command runs all checks.
    /// </summary>
    [Parameter(ValueFromPipeline = true, ParameterSetName = "Check")]
    [Deserialized(typeof(DrCheck))]
    [ValidateNotNullOrEmpty]
    public DrCheck[]? InputObject { get; set; }

    /// <summary>
    /// The summary of Test-DrReadiness, in place of its results. If it is older than an hour, the report gives its time
    /// and does not say Ready.
    /// </summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = "Summary")]
    [ValidateNotNull]
    [Deserialized(typeof(DrReadinessSummary))]
    public DrReadinessSummary? Summary { get; set; }

    /// <summary>Replaces an existing file.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        if ((Summary?.Checks ?? InputObject) is { } given)
        {
            (_checks ??= []).AddRange(given);
        }

        _checkedAt = new[] { _checkedAt, Summary?.CheckedAt }.Min();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var path = FileSystemPath(Path);
        ExportReport.RequireFree(path, Force);
        if (Ask(() => ShouldProcess(path, "Write report")))
        {
            using var progress = Progress("Reading the deployment");
            WriteObject(await ExportReport.RunAsync(Deployment, path, Force, _checks, _checkedAt, cancellation));
        }
    }
}
