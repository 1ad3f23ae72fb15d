using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Evidence.Objectives;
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

    public IReadOnlyList<(string Node, TestedRestore Drill)> Drills { get; init; } = [];

    public DrillRecords OfKeptSets { get; init; } = new([], []);

    /// <summary>The system identifier of the running database; null if it is not known.</summary>
    public string? Database { get; init; }

    public IReadOnlyList<string> DrillsUnread { get; init; } = [];

    /// <summary>The runs that the report may list, the newest first.</summary>
    public IReadOnlyList<DrRun> Runs { get; init; } = [];

    /// <summary>The number of the other runs.</summary>
    public int OlderRuns { get; init; }

    public IReadOnlyList<string> RunsUnread { get; init; } = [];

    /// <summary>Reads all but the results of the checks. What the checks have read is not read again.</summary>
    public static async Task<ReportFacts> ReadAsync(
        CheckContext context, IReadOnlyList<DrCheck> checks, CancellationToken cancellation)
    {
        var deployment = context.Deployment;
        var state = context.StateAsync(StateParts.All, cancellation);
        var drills = DrillRecords.ReadAsync(deployment, cancellation);
        var kept = KeptDrills.ReadAsync(deployment, cancellation);
        var opening = RunCatalog.OpenAsync(deployment, cancellation);
        var runs = MeasuresAsync(opening, cancellation);
        var status = DrException.TryAsync(
            () => ReadStatus.OfAsync(deployment, state, deployment.Limits().Longer, cancellation));
        var objectives = DrException.TryAsync(async () => ReadObjectives.Judge(
            await ObjectiveFacts.OfAsync(deployment, state, drills, runs, cancellation).ConfigureAwait(false)));
        var listing = DrException.TryAsync(() => WindowsAsync(context, cancellation));
        await Task.WhenAll(status, objectives, listing, drills, kept, runs).ConfigureAwait(false);
        var (windows, unlisted) = await listing.ConfigureAwait(false);
        var (found, drillsUnread) = await drills.ConfigureAwait(false);
        var catalog = await opening.ConfigureAwait(false);
        var listed = catalog.Outlines.Where((run, at) => RunsSection.IsListed(run.Status, at));
        var described = await catalog.DescribeAsync(listed, cancellation).ConfigureAwait(false);
        var (read, _) = await DrException.TryAsync(() => state).ConfigureAwait(false);
        return new ReportFacts(deployment.Topology, Clock.Now, checks)
        {
            Status = await status.ConfigureAwait(false),
            Objectives = await objectives.ConfigureAwait(false),
            Windows = windows?.Windows ?? [],
            Backups = windows?.Backups ?? [],
            RepositoriesUnread = Reasons(windows?.Failures ?? [unlisted!]),
            Drills = found,
            OfKeptSets = await kept.ConfigureAwait(false),
            Database = read is null ? null : DrillRecords.DatabaseOf(read),
            DrillsUnread = Reasons(drillsUnread),
            Runs = described,
            OlderRuns = catalog.Outlines.Count - described.Count,
            RunsUnread = Reasons(catalog.Failures),
        };
    }

    private static async Task<IReadOnlyList<RunHistory>> MeasuresAsync(
        Task<RunCatalog> opening, CancellationToken cancellation) =>
        await ObjectiveFacts.ReadRunsAsync(await opening.ConfigureAwait(false), cancellation).ConfigureAwait(false);

    // A large archive may need more time than a check has.
    private static async Task<RecoveryWindows> WindowsAsync(CheckContext context, CancellationToken cancellation)
    {
        var windows = await context.WindowsAsync(cancellation).ConfigureAwait(false);
        return windows.Failures.Any(failure => failure.Kind == DrErrorKind.Timeout)
            ? await SharedReads
                .Anew(() => ReadRecoveryWindows.RunAsync(context.Deployment, null, s_listLimit, cancellation))
                .ConfigureAwait(false)
            : windows;
    }

    private static List<string> Reasons(IEnumerable<DrException> failures) =>
        [.. failures.Select(failure => failure.Message)];
}
