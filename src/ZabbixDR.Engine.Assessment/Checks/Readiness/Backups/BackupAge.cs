namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>The newest backup of any type is recent: a recovery starts from it.</summary>
internal sealed class BackupAge : StateCheck
{
    public override string Id => "backup.age";

    public override string Title => "The newest backup is recent";

    public override string Tries =>
        "Runs pgbackrest info, and takes the newest intact set in each repository.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups | StateParts.ServerDetails;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits)
    {
        var sets = Repositories.UsableSets(state);
        var newest = Repositories.OfNewest(sets, "backup", state.PrimaryTime, limits.BackupAge, "Diff");
        return Repositories.WithUnread(state, newest, Ages.Limit(limits.BackupAge));
    }
}
