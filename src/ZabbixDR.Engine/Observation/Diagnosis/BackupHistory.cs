using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>The files in backup.history of each repository. pgBackRest's info does not show them.</summary>
/// <param name="Files">Their paths, by the repository's number.</param>
internal sealed record BackupHistory(IReadOnlyDictionary<int, IReadOnlyList<string>> Files)
{
    /// <summary>The repositories in which an earlier full set reaches as far as the set from the future.</summary>
    public IReadOnlyList<int> WithEarlierSet { get; init; } = [];

    /// <summary>Lists the repositories that the state has read. The profile Observe may not list them.</summary>
    /// <exception cref="DrException">Those of <see cref="PgBackRestClient.ListHistoryAsync"/>.</exception>
    public static async Task<BackupHistory> ReadAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        var numbers = state is { Primary: not null, Topology.Postgres.MonitorUser: null }
            ? state.Backups.Value?.Repositories ?? []
            : [];
        var listed = await Task.WhenAll(
            numbers.Select(number => deployment.PgBackRest.ListHistoryAsync(HostOf(number), number, cancellation)))
            .ConfigureAwait(false);
        var history = new BackupHistory(numbers.Zip(listed).ToDictionary());
        var covered = new List<int>();
        foreach (var label in FutureLabels(state, history).Where(label => numbers.Contains(label.Repository)))
        {
            if (label is { Set: { } set, Repository: var number, IsOfTimeZone: false })
            {
                var content = await deployment.PgBackRest.ListAsync(
                    HostOf(number), number, state.Backups.Value!, PgBackRestClient.DefaultTimeLimit, cancellation)
                    .ConfigureAwait(false);
                var spans = content.Archives.SelectMany(archive => new RecoverySpans(archive, content.Backups).Find());
                covered.AddRange(spans.Any(span => HasEarlierSet(span.Backups, set, state.At)) ? [number] : []);
            }
        }

        return history with { WithEarlierSet = covered };

        INode HostOf(int number) => RepositoryHost.Of(deployment, number) ?? deployment.Nodes.Get(state.Primary!.Name);
    }

    /// <summary>
    /// Whether sets without a WAL gap between them include a usable full set from the past, and the one from the
    /// future. With retention-archive, the expiry after that backup may have removed the WAL of all earlier sets.
    /// </summary>
    internal static bool HasEarlierSet(
        IReadOnlyList<PgBackRestBackup> connected, PgBackRestBackup future, DateTimeOffset now) =>
        connected.Any(set => set.Label == future.Label) && connected.Any(set =>
            set is { Type: PgBackRestBackupType.Full, IsDamaged: false, IsPastRetention: false }
            && BackupLabel.In(set.Label)?.FullTime <= now);

    /// <summary>The labels that block backups, one for each repository.</summary>
    /// <param name="history">The history; null if only the existing sets are known.</param>
    public static IEnumerable<FutureLabel> FutureLabels(DeploymentState state, BackupHistory? history)
    {
        // If the primary's clock is behind, correct labels block backups too. The remedy is then to correct the clock,
        // and never to remove those sets.
        var now = state.PrimaryTime > state.At ? state.PrimaryTime : state.At;
        var content = state.Backups.Value;
        return (content?.Repositories ?? [])
            .Select(key => FutureLabel.In(key, content!.Backups, history?.Files.GetValueOrDefault(key) ?? [], now))
            .OfType<FutureLabel>()
            .Select(label => label with { HasEarlierSet = history?.WithEarlierSet.Contains(label.Repository) is true });
    }
}
