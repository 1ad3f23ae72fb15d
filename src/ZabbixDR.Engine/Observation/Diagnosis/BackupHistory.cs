using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>The files in backup.history of each repository. pgBackRest's info does not show them.</summary>
/// <param name="Files">Their paths, by the repository's number.</param>
internal sealed record BackupHistory(IReadOnlyDictionary<int, IReadOnlyList<string>> Files)
{
    /// <summary>Lists the repositories that the state has read. The profile Observe may not list them.</summary>
    /// <exception cref="DrException">Those of <see cref="PgBackRest.PgBackRestClient.ListHistoryAsync"/>.</exception>
    public static async Task<BackupHistory> ReadAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        var numbers = state is { Primary: not null, Topology.Postgres.MonitorUser: null }
            ? state.Backups.Value?.Repositories ?? []
            : [];
        var listed = await Task.WhenAll(numbers.Select(number => deployment.PgBackRest.ListHistoryAsync(
            RepositoryHost.Of(deployment, number) ?? deployment.Nodes.Get(state.Primary!.Name), number, cancellation)))
            .ConfigureAwait(false);
        return new(numbers.Zip(listed).ToDictionary());
    }

    /// <summary>The labels that block backups, one for each repository.</summary>
    /// <param name="state">The state.</param>
    /// <param name="history">The history; null if only the existing sets are known.</param>
    public static IEnumerable<FutureLabel> FutureLabels(DeploymentState state, BackupHistory? history)
    {
        // If the primary's clock is behind, correct labels block backups too. The remedy is then to correct the clock,
        // and never to remove those sets.
        var now = state.PrimaryTime > state.At ? state.PrimaryTime : state.At;
        var content = state.Backups.Value;
        return (content?.Repositories ?? [])
            .Select(key => FutureLabel.In(key, content!.Backups, history?.Files.GetValueOrDefault(key) ?? [], now))
            .OfType<FutureLabel>();
    }
}
