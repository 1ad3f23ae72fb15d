namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>The database has page checksums. Without them, a backup copies damaged pages unnoticed.</summary>
internal sealed class PageChecksums : StateCheck
{
    private const string Expected = "data_checksums on";

    public override string Id => "backup.checksums";

    public override string Title => "Backups can detect damaged pages";

    public override string Tries => "Reads data_checksums on the primary.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) => [OfPrimary(state)];

    private static DrCheck OfPrimary(DeploymentState state) => state.Primary switch
    {
        null => WithoutPrimary(state, Expected),
        { Facts.Value: null } primary => Verdict.Unknown(primary.Facts.Unknown!, Expected),
        { Facts.Value.HasChecksums: true } primary => Verdict.Pass(primary.Name, Expected, "on"),
        var primary => Verdict.Warn(
            primary.Name,
            Expected,
            "off",
            "the database has no checksums, so backups and drills cannot detect damaged pages",
            LayoutAdvice.Of(state.Topology).EnableChecksums),
    };
}
