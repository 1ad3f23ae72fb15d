namespace ZabbixDR.Engine.Checks.Readiness.Configuration;

/// <summary>The newest archive of the configuration files is recent and contains every node.</summary>
internal sealed class ConfigurationAge : Check<NewestArchive>
{
    private const string Remedy = "Run Backup-DrConfiguration.";

    public override string Id => "configuration.age";

    public override string Title => "The newest configuration archive is recent and complete";

    public override string Tries => "Opens the newest archive on the management host, and reads its manifest.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Configuration is null ? Sections.Missing("configuration") : null;

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, NewestArchive facts, CheckThresholds limits) =>
        [Evaluate(facts, state.At, limits.ConfigurationAge)];

    protected override Task<NewestArchive> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        NewestArchive.ReadAsync(context.Deployment, cancellation);

    /// <summary>The result.</summary>
    internal static DrCheck Evaluate(NewestArchive newest, DateTimeOffset now, TimeSpan limit)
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
        var move = $"Then move that archive out of {newest.Directory}, and run Backup-DrConfiguration.";
        return Verdict.OfAge(null, subject, age, limit, Remedy, move) with { Expected = expected };
    }
}
