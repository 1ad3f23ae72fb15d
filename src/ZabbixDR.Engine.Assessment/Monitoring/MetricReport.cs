using ZabbixDR.Engine.Checks;

namespace ZabbixDR.Engine.Monitoring;

/// <summary>
/// What the receivers are told. Of a filtered pipeline it has only what that proves: no verdict, and no good news of a
/// check of which some results are missing.
/// </summary>
public sealed class MetricReport
{
    internal MetricReport(DrTopology topology, IReadOnlyList<DrCheck> results)
    {
        AllChecks = ReadinessChecks.Of(topology);
        if (results.FirstOrDefault(result => AllChecks.All(check => check.Id != result.Id)) is { } other)
        {
            throw MetricNotOfReadiness(other.Id);
        }

        var checks = results.GroupBy(result => result.Id)
            .Select(own => (Metric: CheckMetric.Of(own.Key, own), IsWhole: ReadinessSummary.IsWhole([.. own])))
            .ToList();
        Deployment = topology.Name;
        Checks =
        [
            .. checks.Where(check => check.IsWhole || check.Metric.Status is CheckStatus.Fail or CheckStatus.Error)
                .Select(check => check.Metric),
        ];
        Summary = checks.Count(check => check.IsWhole) == AllChecks.Count
            ? ReadinessSummary.Of(results)
            : null;
    }

    /// <summary>What a filtered pipeline means for the receivers; null if it had all results.</summary>
    public string? Warning => Summary is not null
        ? null
        : $"The pipeline has only some of the results. {Checks.Count} of {AllChecks.Count} checks are "
            + "updated. The others, the verdict and the time of the last run stay as they were.";

    internal string Deployment { get; }

    /// <summary>The checks of the deployment, whatever the pipeline had.</summary>
    internal IReadOnlyList<IReadinessCheck> AllChecks { get; }

    internal IReadOnlyList<CheckMetric> Checks { get; }

    /// <summary>The verdict; null for a filtered pipeline.</summary>
    internal DrReadinessSummary? Summary { get; }

    /// <summary>The measurements; null for a filtered pipeline.</summary>
    internal Measurements? Measurements { get; private set; }

    /// <summary>Makes the report. If the results are complete, it also reads backups and jobs.</summary>
    /// <exception cref="DrException"><c>MetricNotOfReadiness</c>.</exception>
    public static async Task<MetricReport> OfAsync(
        DeploymentSession deployment, IReadOnlyList<DrCheck> results, CancellationToken cancellation)
    {
        var report = new MetricReport(deployment.Topology, results);
        return report.Summary is null
            ? report
            : report.With(await ReadMeasurements.RunAsync(deployment, cancellation).ConfigureAwait(false));
    }

    internal MetricReport With(Measurements measurements)
    {
        Measurements = measurements;
        return this;
    }

    internal DrMetricDelivery Delivered(DrMetricReceiver receiver, string target) =>
        new() { Receiver = receiver, Target = target, Verdict = Summary?.Verdict };

    /// <error>The pipeline has a result that does not come from Test-DrReadiness.</error>
    private static DrException MetricNotOfReadiness(string id) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        "Reading the pipeline",
        $"{id} is not a readiness check",
        "Pipe the results of Test-DrReadiness.");
}
