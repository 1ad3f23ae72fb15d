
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
        var newest = await NewestArchive.ReadAsync(context.Deployment, cancellation).ConfigureAwait(false);
        return [Judge(newest, context.Now, context.Thresholds.ConfigurationAge)];
    }

    /// <summary>The result.</summary>
    internal static DrCheck Judge(NewestArchive newest, DateTimeOffset now, TimeSpan limit)
    {
        var expected = $"{Ages.Limit(limit)}, complete";
        if (now - newest.CreatedAt is not { } age)
        {
            var finding = $"there is no archive of this deployment in {newest.Directory}";
            return Verdict.Fail(null, expected, "none", finding, Remedy);
        }

        if (newest.Lacks is { } reason)
        {
            const string Correct = "Correct the cause, then run Backup-DrConfiguration again.";
            return Verdict.Fail(null, expected, $"{Ages.Text(age)}, partial", reason, Correct);
        }

        var subject = $"the newest archive, {newest.Name},";
        return Verdict.OfAge(null, subject, age, limit, Remedy) with { Expected = expected };
    }
}
