using ZabbixDR.Engine.Backups;

namespace ZabbixDR.Engine.Checks.Readiness.Stanza;

/// <summary>
/// The result of Test-PgBackRestStanza: every repository has the stanza and the WAL that the primary archived last.
/// </summary>
internal sealed class StanzaChecked : Check<Fact<string>>
{
    private const string Expected = "the last archived WAL";

    public override string Id => "stanza.wal";

    public override string Title => "Every repository receives the WAL of the primary";

    public override string Tries =>
        "Looks in each repository, from the primary, for the segment that PostgreSQL archived last.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, Fact<string> facts, CheckThresholds limits) =>
        [PlanRefusals.Evaluate(null, Expected, facts)];

    protected override async Task<Fact<string>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        await DrException.TryAsync(async () =>
        {
            var (good, failures) = await StanzaCheck
                .RunAsync(context.Deployment, context.Thresholds.TimeLimit, cancellation).ConfigureAwait(false);
            return failures.Count == 0 ? $"in {good.Count} of {good.Count} repositories" : throw failures[0];
        }).ConfigureAwait(false);
}
