using ZabbixDR.Engine.Monitoring;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that passes the results of Test-DrReadiness on, all at once.</summary>
public abstract class MetricCmdlet : DeploymentCmdlet
{
    private readonly List<DrCheck> _results = [];

    /// <summary>Results of Test-DrReadiness for this deployment.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = "Check")]
    [Deserialized(typeof(DrCheck))]
    [ValidateNotNullOrEmpty]
    public DrCheck[] InputObject { get; set; } = [];

    /// <summary>The summary of Test-DrReadiness for this deployment.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = "Summary")]
    [ValidateNotNull]
    [Deserialized(typeof(DrReadinessSummary))]
    public DrReadinessSummary? Summary { get; set; }

    /// <inheritdoc/>
    protected sealed override Task ProcessAsync(CancellationToken cancellation)
    {
        _results.AddRange(ParameterSetName == "Summary" ? Summary!.Checks : InputObject);
        return Task.CompletedTask;
    }

    /// <summary>Makes the report of all results, and warns if the pipeline was filtered.</summary>
    protected async Task<MetricReport> ReportAsync(CancellationToken cancellation)
    {
        var report = await MetricReport.OfAsync(Deployment, _results, cancellation);
        if (report.Warning is { } warning)
        {
            WriteWarning(warning);
        }

        return report;
    }
}
