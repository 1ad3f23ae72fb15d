using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// A backup verifies the checksum of each page that it copies. If the newest one found errors, the database is damaged,
/// and each further backup is unusable too.
/// </summary>
internal sealed class BackupPageErrors : StateCheck
{
    private const string Expected = "no page errors";

    public override string Id => "backup.page-errors";

    public override string Title => "The newest backup found no damaged page";

    public override string Tries =>
        "Reads from pgbackrest info whether the newest set in each repository found an invalid page checksum.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups | StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits)
    {
        var sets = state.Backups.Value?.BackupsOf(Repositories.Database(state)) ?? [];
        return sets.Where(set => !set.IsPastRetention)
            .OrderByDescending(set => set.StoppedAt).DistinctBy(set => set.Repository)
            .OrderBy(set => set.Repository).Select(set => OfSet(state, set))
            .Concat(Unexamined.Repositories(state, Expected))
            .DefaultIfEmpty(Verdict.Skipped(null, "there is no backup: see backup.exists"));
    }

    private static DrCheck OfSet(DeploymentState state, PgBackRestBackup newest)
    {
        var name = $"{newest.Label} in repository {newest.Repository}";
        var usable = Repositories.UsableSets(state).Where(set => set.Repository == newest.Repository).ToList();
        if (usable.Contains(newest))
        {
            return Verdict.Pass(null, Expected, name);
        }

        var left = usable.MaxBy(set => set.StoppedAt) is { } last
            ? $"the newest usable one is {last.Label}, {Ages.Text(state.At - last.StoppedAt)} old"
            : "no usable set is left there";
        return Verdict.Fail(
            null,
            Expected,
            "page errors",
            $"the newest set, {name}, has damaged pages, so recoveries skip it; {left}",
            $"(Get-PgBackRestBackup {newest.Label}).PageErrorFiles lists the damaged files. "
            + $"{LayoutAdvice.Of(state.Topology).RepairPages} Then take a full backup.");
    }
}
