using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>A failed drill of a kept set counts until the same set passes one, or expires.</summary>
internal sealed class KeptSetsRestored : Check<DrillRecords>
{
    private const string Expected = "no failed drill of a kept backup";

    public override string Id => "recovery.kept-drill";

    public override string Title => "No kept backup has failed its last drill";

    public override string Tries => "Reads the recorded drills of the kept backups on each node that can run one.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, DrillRecords facts, CheckThresholds limits) =>
        Evaluate(SetsOf(state), facts, state.At).Concat(Unexamined.KeepingRepositories(state, Expected))
            .DefaultIfEmpty(Verdict.Skipped(null, "no backup is kept"));

    internal static IEnumerable<DrCheck> Evaluate(List<PgBackRestBackup> sets, DrillRecords records, DateTimeOffset now)
    {
        var restored = sets.Count(set => records.Of(set).Found.Any(one => one.Drill.FailedChecks is null));
        var faults = sets.Select(set => FaultOf(set, records, now)).OfType<DrCheck>()
            .Concat(records.Failures.Select(failure => Verdict.Unknown(failure, Expected)));
        var actual = $"{restored} of {sets.Count} kept backups have passed a drill";
        var verdict = restored == 0
            ? Verdict.Skipped(null, "no kept backup has been drilled yet")
            : Verdict.Pass(null, Expected, actual);
        return sets is [] ? [] : faults.DefaultIfEmpty(verdict);
    }

    protected override async Task<DrillRecords> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) => SetsOf(state) is []
        ? new([], [])
        : await KeptDrills.ReadAsync(context.Deployment, cancellation).ConfigureAwait(false);

    private static DrCheck? FaultOf(PgBackRestBackup set, DrillRecords records, DateTimeOffset now)
    {
        if (records.Of(set).Newest(null, now) is not (var node, { FailedChecks: { } failed } drill))
        {
            return null;
        }

        var actual = $"failed in {string.Join(", ", failed)}, {Ages.Text(now - drill.StartedAt)} ago";
        var finding = $"the drill of the kept backup {set.Label} in repository {set.Repository} {actual}";
        var remedy = "To see the cause, and to clear this once it is corrected, run Invoke-PgRestoreDrill -Immediate "
            + $"-BackupSet {set.Label} -Repository {set.Repository}. If the set is beyond repair, end its protection, "
            + "or accept this check in the topology file until the set expires.";

        // The rows were restored. A newer glibc than the set's is enough to make its indexes invalid.
        return failed is ["drill.amcheck"]
            ? Verdict.Warn(node, Expected, actual, finding, remedy)
            : Verdict.Fail(node, Expected, actual, finding, remedy);
    }

    private static List<PgBackRestBackup> SetsOf(DeploymentState state) =>
        [.. (state.Backups.Value?.Backups ?? []).Where(set => set.IsKept || set.IsPastRetention)];
}
