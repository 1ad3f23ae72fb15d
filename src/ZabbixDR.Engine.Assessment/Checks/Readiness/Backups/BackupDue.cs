using ZabbixDR.Engine.Observation.Diagnosis;

namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>A recovery that ended without its full backup has been followed by one.</summary>
internal sealed class BackupDue : Check<DueBackups>
{
    private const string Expected = "none due";

    public override string Id => "backup.due";

    public override string Title => "No full backup is still due after a recovery";

    public override string Tries =>
        "If a repository has no full backup of the primary's timeline, searches the journals for a recovery that ended "
        + "without its backup.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups | StateParts.ServerRoles | StateParts.Nodes;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, DueBackups facts, CheckThresholds limits)
    {
        if (state.Primary?.Postgres.Status is null)
        {
            return [Unexamined.Primary(state, Expected)];
        }

        var unread = Unexamined.Repositories(state, Expected);
        if (facts.StillDue(state) is not { } due)
        {
            return unread.DefaultIfEmpty(Verdict.Pass(null, Expected, Expected));
        }

        var remedy = $"Run Invoke-PgBackRestBackup -Type Full -Repository {due.Repository}.";
        return unread.Prepend(Verdict.Fail(null, Expected, "a full backup is still due", due.Finding, remedy));
    }

    protected override Task<DueBackups> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        DueBackups.ReadAsync(context.Deployment, state, cancellation);
}
