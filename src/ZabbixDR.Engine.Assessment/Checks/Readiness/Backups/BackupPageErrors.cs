using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>
/// A backup verifies the checksum of each page that it copies. If the newest one found errors or lacks a file, the
/// database is damaged, and each further backup is unusable too.
/// </summary>
internal sealed class BackupPageErrors : Check<Fact<DeploymentState>>
{
    private const string Expected = "no page errors";

    public override string Id => "backup.page-errors";

    public override string Title => "The newest backup has no damaged page, and lacks no file";

    public override string Tries =>
        "Reads from pgbackrest info whether the newest set in each repository found an invalid page checksum, or is "
        + "marked as lacking a file. With the profile Operate, it also compares the set's manifest with the catalog.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups | StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, Fact<DeploymentState> facts, CheckThresholds limits)
    {
        state = facts.Value ?? state;
        var sets = state.Backups.Value?.InServiceOf(Repositories.Database(state)) ?? [];
        return sets.Where(set => !set.IsPastRetention)
            .OrderByDescending(set => set.StoppedAt).DistinctBy(set => set.Repository)
            .OrderBy(set => set.Repository).Select(set => OfSet(state, set, facts.Unknown))
            .Concat(Unexamined.Repositories(state, Expected))
            .DefaultIfEmpty(Verdict.Skipped(null, "there is no backup: see backup.exists"));
    }

    protected override async Task<Fact<DeploymentState>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        await DrException.TryAsync(() => MissingFiles.AddAsync(context.Deployment, state, cancellation))
            .ConfigureAwait(false);

    private static DrCheck OfSet(DeploymentState state, PgBackRestBackup newest, DrException? unknown)
    {
        var name = $"{newest.Label} in repository {newest.Repository}";
        var usable = Repositories.UsableSets(state).Where(set => set.Repository == newest.Repository).ToList();
        if (usable.Contains(newest))
        {
            return unknown is null ? Verdict.Pass(null, Expected, name) : Verdict.Unknown(unknown, Expected);
        }

        var left = usable.MaxBy(set => set.StoppedAt) is { } last
            ? $"the newest usable one is {last.Label}, {Ages.Text(state.At - last.StoppedAt)} old"
            : "no usable set is left there";
        if (newest.MissingFiles.Count > 0)
        {
            return Verdict.Fail(
                null,
                Expected,
                "missing files",
                $"the newest set, {name}, {SetDamage.Describe(newest)}, so recoveries skip it; {left}",
                "Follow Get-DrScenario, which names the table and the repair. Then take a full backup.");
        }

        return Verdict.Fail(
            null,
            Expected,
            "page errors",
            $"the newest set, {name}, has damaged pages, so recoveries skip it; {left}",
            $"(Get-PgBackRestBackup {newest.Label}).PageErrorFiles lists the damaged files. "
            + $"{LayoutAdvice.Of(state.Topology).RepairPages} Then take a full backup.");
    }
}
