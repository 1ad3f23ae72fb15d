namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>The newest full backup is recent: all other backup sets depend on one.</summary>
internal sealed class FullBackupAge : StateCheck
{
    public override string Id => "backup.full-age";

    public override string Title => "The newest full backup is recent";

    public override string Tries =>
        "Runs pgbackrest info, and takes the newest intact full set in each repository.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups | StateParts.ServerDetails;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits)
    {
        var sets = Repositories.UsableSets(state).Where(set => set.Type == PgBackRestBackupType.Full);
        var newest = Repositories.OfNewest(sets, "full backup", state.PrimaryTime, limits.FullBackupAge, "Full");
        return Repositories.WithUnread(state, newest, Ages.Limit(limits.FullBackupAge));
    }
}
