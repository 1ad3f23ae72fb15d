using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>In each repository, the archived WAL has no gap between a backup and now.</summary>
internal sealed class RecoveryWindowCurrent : Check<RecoveryWindows>
{
    private const string Expected = "from a backup until now";
    private const string NotCompared = "it is not known whether each segment continues the one before it";
    private const string Diagnose = "Debug-DrDeployment finds the cause.";

    public override string Id => "recovery.window";

    public override string Title => "Archived WAL is continuous from a backup until now";

    public override string Tries =>
        "Lists the WAL in each repository, follows it from each usable set to the primary's position, and reads the "
        + "newest segment. Near the server's start and after pauses, it checks that the records link up.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, RecoveryWindows facts, CheckThresholds limits)
    {
        var failures = facts.Failures.Select(failure => Verdict.Unknown(failure, Expected));
        var results =
            from repository in state.Topology.PgBackRest!.Repositories
            let windows = facts.Windows.Where(window => window.Repository == repository.Number).ToList()
            where facts.Failures.Count == 0 || facts.Read.Repositories.Any(one => one.Repository == repository.Number)
            select Evaluate(repository.Number, windows, facts.Read);
        return [.. failures, .. results];
    }

    protected override Task<RecoveryWindows> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        context.WindowsAsync(cancellation);

    internal static DrCheck Evaluate(int repository, IReadOnlyList<PgRecoveryWindow> all, RepositoriesRead? read = null)
    {
        var windows = all.Where(window => window.Branch != PgTimelineBranch.EarlierDatabase).ToList();
        if (windows.Count == 0 && all.Count > 0)
        {
            return Verdict.Fail(
                null,
                Expected,
                $"repository {repository}: none",
                $"repository {repository}: all backups belong to an earlier database",
                $"Run Invoke-PgBackRestBackup -Type Full -Repository {repository}. "
                    + "After a major upgrade, run Initialize-PgBackRestStanza -Upgrade first.");
        }

        var hasPastRetention = windows.RemoveAll(window => window.IsPastRetention) > 0;
        if (windows.FirstOrDefault(window => window.IsCurrent) is { } current)
        {
            // An older gap is no finding: nothing can close it, and retention-archive makes such gaps on purpose.
            var gap = windows.Where(window => window.Hole is not null && window.UpperEdge < current.From)
                .MaxBy(window => window.UpperEdge);
            var before = gap is null ? "" : $", after a WAL gap at {gap.Hole}";
            var since = $"repository {repository}: since {current.From:u}{before}";
            return read?.Uncompared is { } failure
                ? Verdict.Warn(null, Expected, since, $"{NotCompared}: {failure.Finding}", failure.Remedy ?? Diagnose)
                : Verdict.Pass(null, Expected, since);
        }

        // The newest window shows where the WAL ends, and why. An abandoned timeline can reach further.
        var last = windows.MaxBy(window => (window.Branch == PgTimelineBranch.Current, window.ToLsn));
        var finding = last switch
        {
            null when hasPastRetention => "only backups past the retention can be restored, each only to the time "
                + "when it ended",
            null => "there is no backup with the WAL that it needs",
            _ when read?.OtherHistory is { } conflict => $"{conflict}: the server's own changes cannot be recovered",
            { Break: { } found } => $"{found}: later changes cannot be recovered",
            { Hole: { } hole } => $"WAL segment {hole} is missing: changes after this WAL gap cannot be recovered",
            _ => $"the WAL ends at {last.LastSegment}, which is not on the timeline of the primary",
        };
        var actual = last is null ? "none" : $"until {last.UpperEdge:u}";
        var remedy = (read?.OtherHistory, last?.Break) switch
        {
            (not null, _) => "Get-DrScenario shows the choices, and what each one loses.",
            (_, not null) => $"Run Invoke-PgBackRestBackup -Type Full -Repository {repository}.",
            _ => $"Run Invoke-PgBackRestBackup -Type Full -Repository {repository}: it starts a new window. "
                + "Then find out why WAL was lost: Get-PgArchiverStatus.",
        };
        return Verdict.Fail(
            null, Expected, $"repository {repository}: {actual}", $"repository {repository}: {finding}", remedy);
    }
}
