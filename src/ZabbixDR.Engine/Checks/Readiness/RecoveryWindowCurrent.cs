namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>In each repository, the archived WAL has no gap between a backup and now.</summary>
internal sealed class RecoveryWindowCurrent : ICheck
{
    private const string Expected = "from a backup until now";
    private const string Remedy = "Run Invoke-PgBackRestBackup -Type Full: it starts a new window. "
        + "Then find out why WAL was lost: Get-PgArchiverStatus.";

    public string Id => "recovery.window";

    public string Title => "Archived WAL reaches from a backup until now";

    public string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var read = await context.WindowsAsync(cancellation).ConfigureAwait(false);
        var failures = read.Failures.Select(failure => Verdict.Unknown(failure, Expected));
        var results =
            from repository in context.Deployment.Topology.PgBackRest!.Repositories
            let windows = read.Windows.Where(window => window.Repository == repository.Number).ToList()
            where read.Failures.Count == 0 || windows.Count > 0
            select Judge(repository.Number, windows);
        return [.. failures, .. results];
    }

    internal static DrCheck Judge(int repository, IReadOnlyList<PgRecoveryWindow> windows)
    {
        if (windows.FirstOrDefault(window => window.IsCurrent) is { } current)
        {
            // An older gap is no finding: nothing can close it, and retention-archive makes such gaps on purpose.
            var gap = windows.Where(window => window.Hole is not null && window.UpperEdge < current.From)
                .MaxBy(window => window.UpperEdge);
            var before = gap is null ? "" : $", after a WAL gap at {gap.Hole}";
            return Verdict.Pass(null, Expected, $"repository {repository}: since {current.From:u}{before}");
        }

        // The newest window shows where the WAL ends, and why.
        var last = windows.MaxBy(window => window.ToLsn);
        var finding = last switch
        {
            null => "there is no backup with the WAL that it needs",
            { Hole: { } hole } => $"WAL segment {hole} is missing: changes after this WAL gap cannot be recovered",
            _ => $"the WAL ends at {last.LastSegment}, which is not on the timeline of the primary",
        };
        var actual = last is null ? "none" : $"until {last.UpperEdge:u}";
        return Verdict.Fail(
            null, Expected, $"repository {repository}: {actual}", $"repository {repository}: {finding}", Remedy);
    }
}
