using ZabbixDR.Engine.Observation.Diagnosis;

namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>No label in the future makes pgBackRest refuse the next backup.</summary>
internal sealed class BackupLabels : Check<Fact<BackupHistory>>
{
    private const string Expected = "no label in the future";

    public override string Id => "backup.label";

    public override string Title => "No backup label is in the future";

    public override string Tries =>
        "Compares the labels of the sets in each repository with the time in UTC. With the Operate profile, it also "
        + "lists backup.history, where the labels of removed sets remain.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups | StateParts.ServerDetails;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, Fact<BackupHistory> facts, CheckThresholds limits)
    {
        var found =
            from label in BackupHistory.FutureLabels(state, facts.Value)
            let remedy = new LabelRemedy(state, label)
            let result = Verdict.Fail(null, Expected, label.Label, label.Finding, remedy.Text)
            select remedy.IsMinor ? result with { Status = CheckStatus.Warn } : result;
        var unlisted = facts.Unknown is { } failure ? new[] { Verdict.Unknown(failure, Expected) } : [];
        var examined = facts.Value?.Files.Count > 0 ? "none" : "none among the sets; backup.history was not listed";
        return found.Concat(unlisted).Concat(Unexamined.Repositories(state, Expected))
            .DefaultIfEmpty(Verdict.Pass(null, Expected, examined));
    }

    protected override async Task<Fact<BackupHistory>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        await DrException.TryAsync(() => BackupHistory.ReadAsync(context.Deployment, state, cancellation))
            .ConfigureAwait(false);
}
