using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>What the repositories have that a recovered cluster must not destroy.</summary>
/// <param name="HiddenTimeline">
/// The highest timeline that was used, if PostgreSQL would not find it by itself; otherwise null.
/// </param>
/// <param name="KeptIn">The numbers of the repositories that have kept sets.</param>
internal sealed record StanzaUse(int? HiddenTimeline, IReadOnlyList<int> KeptIn)
{
    // The user may have named one repository because another one hangs.
    private static readonly TimeSpan s_othersLimit = TimeSpan.FromSeconds(20);

    public static StanzaUse None { get; } = new(null, []);

    /// <summary>The repository from which Patroni restores replicas; null if it is not known.</summary>
    public int? OfReplicas { get; init; }

    /// <summary>Whether the newest set of that repository is damaged.</summary>
    public bool IsReplicaSetDamaged { get; init; }

    /// <summary>Whether the stanza has continued with another database, and takes no WAL of the set's.</summary>
    public bool NeedsUpgrade { get; init; }

    /// <summary>The newest set of that other database; null if it has none.</summary>
    public PgBackRestBackup? Superseded { get; init; }

    /// <summary>Asks the repositories that the search has left out too, unless a primary tells its timeline.</summary>
    public static async Task<StanzaUse> ReadAsync(
        DeploymentSession deployment,
        RecoverySearch search,
        RepositoriesRead read,
        RecoveryPath path,
        CancellationToken cancellation)
    {
        var others = deployment.Topology.PgBackRest!.Repositories.Select(one => one.Number)
            .Where(number => read.Cluster.Primary is null && number != (search.Repository ?? number));
        var answers = await Task.WhenAll(others.Select(number => DrException.TryAsync(
            () => ReadBackups.FromAnyNodeAsync(deployment, number, s_othersLimit, cancellation))))
            .ConfigureAwait(false);
        return Of(read, StanzaContent.Of([.. answers.Select(one => one.Value).OfType<StanzaContent>()]), path);
    }

    internal static StanzaUse Of(RepositoriesRead read, StanzaContent others, RecoveryPath path)
    {
        var database = path.Set.SystemIdentifier;
        var sets = read.Repositories.SelectMany(content => content.Backups).Concat(others.Backups).ToList();
        var databases = read.Repositories.SelectMany(content => content.Databases).Concat(others.Databases)
            .Where(one => one.SystemIdentifier == database).ToList();
        var archives = (
            from content in read.Repositories
            from archive in content.Archives
            where (content.Repository, archive.DatabaseId) == (path.Set.Repository, path.Set.DatabaseId)
                || databases.Exists(one => (one.Repository, one.Id) == (content.Repository, archive.DatabaseId))
            select (content.Repository, Archive: archive)).ToList();
        int?[] used =
        [
            .. archives.SelectMany(one => one.Archive.Ways.Keys),
            .. databases.Select(one => InfoReader.TimelineOf(one.LastSegment)),
            .. sets.Where(set => set.SystemIdentifier == database).Select(set => set.Timeline),
            .. read.Cluster.SystemIdentifier == database ? read.Cluster.Servers.Select(one => one.Timeline) : [],
            read.Cluster.Primary?.Timeline,
        ];

        // PostgreSQL counts up from the recovery's timeline until a history file is missing (findNewestTimeLine).
        var histories = archives.Where(one => one.Repository == path.Set.Repository)
            .SelectMany(one => one.Archive.Histories).ToHashSet();
        var found = path.Timeline;
        while (histories.Contains(found + 1))
        {
            found++;
        }

        var kept = sets.Where(set => set.IsKept || set.IsPastRetention).Select(set => set.Repository);
        return new(used.Max() > found ? used.Max() : null, [.. kept.Distinct()])
        {
            OfReplicas = sets.Min(set => (int?)set.Repository),
            IsReplicaSetDamaged = ReplicaBackup.Among(sets) is { IsDamaged: true },
            NeedsUpgrade = read.Repositories.Any(
                content => content.Repository == path.Set.Repository && content.IsOfAnotherDatabase(database)),
            Superseded = sets.Where(set => set.SystemIdentifier != database && !set.IsOfEarlierDatabase)
                .MaxBy(set => set.StoppedAt),
        };
    }
}
