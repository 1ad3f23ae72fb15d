
namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The newest archive of the configuration files is recent and contains every node.</summary>
internal sealed class ConfigurationAge : ICheck
{
    private const string Remedy = "Run Backup-DrConfiguration.";

    public string Id => "configuration.age";

    public string Title => "The newest configuration archive is recent and complete";

    public string? NotApplicable(DrTopology topology) =>
        topology.Configuration is null ? Sections.Missing("configuration") : null;

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var archives = context.Deployment.Configuration;
        var directory = archives.Directory();
        var limit = context.Thresholds.ConfigurationAge;
        var expected = $"{Ages.Limit(limit)}, complete";
        if (await archives.FindNewestAsync(directory, cancellation).ConfigureAwait(false) is not { } newest)
        {
            var finding = $"there is no archive of this deployment in {directory}";
            return [Verdict.Fail(null, expected, "none", finding, Remedy)];
        }

        var age = context.Now - newest.CreatedAt;
        if (newest.Status != DrConfigurationBackupStatus.Complete)
        {
            const string Correct = "Correct the cause, then run Backup-DrConfiguration again.";
            return [Verdict.Fail(null, expected, $"{Ages.Text(age)}, partial", newest.Reason!, Correct)];
        }

        var subject = $"the newest archive, {Path.GetFileName(newest.Path)},";
        return [Verdict.OfAge(null, subject, age, limit, Remedy) with { Expected = expected }];
    }
}
