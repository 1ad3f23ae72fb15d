using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Evidence.Objectives;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Status;

namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>All that the report shows. What could not be read has its reason instead.</summary>
internal sealed record ReportFacts(DrTopology Topology, DateTimeOffset At, IReadOnlyList<DrCheck> Checks)
{
    private static readonly TimeSpan s_listLimit = TimeSpan.FromMinutes(5);

    /// <summary>When the checks ran; null if their results do not say.</summary>
    public DateTimeOffset? CheckedAt { get; init; }

    public Fact<DrStatus> Status { get; init; }

    public Fact<IReadOnlyList<DrRecoveryObjective>> Objectives { get; init; }

    public IReadOnlyList<PgRecoveryWindow> Windows { get; init; } = [];

    public IReadOnlyList<PgBackRestBackup> Backups { get; init; } = [];

    public IReadOnlyList<string> RepositoriesUnread { get; init; } = [];

    public IReadOnlyList<(string Node, ProvenRestore Drill)> Drills { get; init; } = [];

    public IReadOnlyList<string> DrillsUnread { get; init; } = [];

    /// <summary>The runs, the newest first.</summary>
    public IReadOnlyList<DrRun> Runs { get; init; } = [];

    public IReadOnlyList<string> RunsUnread { get; init; } = [];

    /// <summary>Reads all but the results of the checks, at the same time.</summary>
    public static async Task<ReportFacts> ReadAsync(
        DeploymentSession deployment, IReadOnlyList<DrCheck> checks, CancellationToken cancellation)
    {
        var reads = (
            Status: DrException.TryAsync(
                () => ReadStatus.RunAsync(deployment, ReadDeployment.LongerTimeLimit, cancellation)),
            Objectives: DrException.TryAsync(() => ReadObjectives.RunAsync(deployment, cancellation)),
            Windows: DrException.TryAsync(
                () => ReadRecoveryWindows.RunAsync(deployment, null, s_listLimit, cancellation)),
            Drills: ProvenRestore.ReadAllAsync(deployment, cancellation),
            Runs: KnownRuns.ListAsync(deployment, cancellation));
        await Task.WhenAll(reads.Status, reads.Objectives, reads.Windows, reads.Drills, reads.Runs)
            .ConfigureAwait(false);
        var (windows, unlisted) = await reads.Windows.ConfigureAwait(false);
        var drills = await reads.Drills.ConfigureAwait(false);
        var runs = await reads.Runs.ConfigureAwait(false);
        return new ReportFacts(deployment.Topology, Clock.Now, checks)
        {
            Status = await reads.Status.ConfigureAwait(false),
            Objectives = await reads.Objectives.ConfigureAwait(false),
            Windows = windows?.Windows ?? [],
            Backups = windows?.Backups ?? [],
            RepositoriesUnread = Reasons(windows?.Failures ?? [unlisted!]),
            Drills = drills.Found,
            DrillsUnread = Reasons(drills.Failures),
            Runs = runs.Runs,
            RunsUnread = Reasons(runs.Failures),
        };
    }

    private static List<string> Reasons(IEnumerable<DrException> failures) =>
        [.. failures.Select(failure => failure.Message)];
}
