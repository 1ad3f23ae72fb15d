using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>The final backups that recoveries have left out.</summary>
/// <param name="LeftOut">What the journals have recorded. A later backup may have made up for it.</param>
internal sealed record DueBackups(IReadOnlyList<DueBackup> LeftOut)
{
    private const int Newest = 3;

    /// <summary>Reads the journals, unless each repository has a full backup of the primary's timeline.</summary>
    /// <exception cref="DrException">The journals on the primary cannot be read.</exception>
    public static async Task<DueBackups> ReadAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        if (state.Primary is not { Postgres.Status.Timeline: var timeline } primary
            || !(state.Backups.Value?.Repositories ?? []).Any(number => LacksBackup(state, number, timeline)))
        {
            return new([]);
        }

        var nodes = deployment.Nodes.All.Where(node => state.Node(node.Name).State == NodeState.Reachable);
        var (runs, failures) = await KnownRuns.ReadAsync(deployment, cancellation, nodes, NewestRecoveries)
            .ConfigureAwait(false);
        return failures.FirstOrDefault(failure => failure.Node == primary.Name) is { } unread
            ? throw unread
            : new([.. runs.Select(run => run.DueBackup).OfType<DueBackup>()]);
    }

    /// <summary>
    /// The backup that is still due; null if there is none. Timelines decide, because a wrong clock is a usual reason
    /// to leave that backup out. A run on a later timeline than the primary's was one of an earlier database.
    /// </summary>
    public DueBackup? StillDue(DeploymentState state) => LeftOut
        .Where(due => due.Timeline <= state.Primary?.Postgres.Status?.Timeline)
        .Where(due => state.Backups.Value?.Repositories.Contains(due.Repository) is true)
        .Where(due => LacksBackup(state, due.Repository, due.Timeline))
        .MaxBy(due => due.Timeline);

    // Each recovery takes a full backup or leaves one due, so a later one settles what an earlier one has left.
    private static IEnumerable<RunHistory> NewestRecoveries(IEnumerable<RunHistory> all) =>
        all.Where(run => run.HasSucceeded && run.Plan.Runbook is "PointInTime" or "ClusterRestore" or "SiteRestore")
            .GroupBy(run => run.Plan.Runbook).SelectMany(alike => alike.Take(Newest));

    private static bool LacksBackup(DeploymentState state, int repository, int timeline) =>
        !state.Backups.Value!.UsableBackupsOf(state.Primary!.Postgres.Status!.SystemIdentifier).Any(
            set => set.Repository == repository && set.Type == PgBackRestBackupType.Full && set.Timeline >= timeline);
}
