using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Evidence.Objectives;

/// <summary>
/// What the deployment says about its recovery. A fact that could not be read has its failure instead.
/// </summary>
internal sealed record ObjectiveFacts
{
    public required DeploymentState State { get; init; }

    public required Fact<IReadOnlyList<PgStandby>> Standbys { get; init; }

    /// <summary>The newest restore drill of the running database; null if there is none.</summary>
    public TestedRestore? Drill { get; init; }

    /// <summary>The runs that serve as measures, the newest first.</summary>
    public IReadOnlyList<RunHistory> Runs { get; init; } = [];

    /// <summary>Reads all facts at the same time.</summary>
    public static Task<ObjectiveFacts> ReadAsync(DeploymentSession deployment, CancellationToken cancellation) =>
        OfAsync(
            deployment,
            ReadDeployment.RunAsync(deployment, deployment.Limits().Longer, cancellation),
            DrillRecords.ReadAsync(deployment, cancellation),
            ReadRunsAsync(deployment, cancellation),
            cancellation);

    /// <summary>Completes what is read already, or is being read.</summary>
    public static async Task<ObjectiveFacts> OfAsync(
        DeploymentSession deployment,
        Task<DeploymentState> state,
        Task<DrillRecords> drill,
        Task<IReadOnlyList<RunHistory>> journals,
        CancellationToken cancellation)
    {
        var standbys = DrException.TryAsync(() => ReadReplication.RunAsync(deployment, cancellation));
        var runs = await journals.ConfigureAwait(false);
        var database = DrillRecords.DatabaseOf(await state.ConfigureAwait(false));
        return new ObjectiveFacts
        {
            State = await state.ConfigureAwait(false),
            Standbys = await standbys.ConfigureAwait(false),
            Drill = (await drill.ConfigureAwait(false)).Newest(database, Clock.Now).Drill,
            Runs = runs,
        };
    }

    /// <summary>Reads the newest run for each of <see cref="ReadObjectives.Measures"/>.</summary>
    public static async Task<IReadOnlyList<RunHistory>> ReadRunsAsync(
        RunCatalog catalog, CancellationToken cancellation)
    {
        var runs = new List<RunHistory>();
        foreach (var (mayBe, isOne) in ReadObjectives.Measures)
        {
            foreach (var outline in catalog.Outlines.Where(run => run.HasSucceeded && mayBe(run)))
            {
                if (await catalog.ReadOneAsync(outline, cancellation).ConfigureAwait(false) is { } run && isOne(run))
                {
                    runs.Add(run);
                    break;
                }
            }
        }

        return [.. runs.OrderByDescending(run => run.Lines[0].At)];
    }

    private static async Task<IReadOnlyList<RunHistory>> ReadRunsAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var catalog = await RunCatalog.OpenAsync(deployment, cancellation).ConfigureAwait(false);
        return await ReadRunsAsync(catalog, cancellation).ConfigureAwait(false);
    }
}
