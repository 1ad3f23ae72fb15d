namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>There is at least one backup.</summary>
internal sealed class BackupExists : StateCheck
{
    private const string Expected = "at least 1";

    public override string Id => "backup.exists";

    public override string Title => "There is a backup of the database";

    public override string Tries =>
        "Runs pgbackrest info, and counts the sets of the running database that are not damaged. Sets past "
        + "the retention do not count.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups | StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits)
    {
        var count = Repositories.UsableSets(state).Count;
        return Repositories.WithUnread(state, count > 0 ? Verdict.Pass(null, Expected, $"{count}") : null, Expected);
    }
}
