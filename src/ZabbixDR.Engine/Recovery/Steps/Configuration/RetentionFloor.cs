using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>What a restored pgbackrest.conf must keep in a repository at least. Plans store it.</summary>
/// <param name="Repository">The repository's number.</param>
/// <param name="Retention">The limits, as for <see cref="Retention.AtLeast"/>.</param>
internal sealed record RetentionFloor(int Repository, Retention Retention)
{
    /// <summary>The floor with which pgBackRest removes no set.</summary>
    public static RetentionFloor OfAllSets(int repository) => new(repository, Retention.Guard with { Archive = 0 });

    /// <summary>A repository's retention with each of its floors applied.</summary>
    public static Retention Raise(Retention found, int repository, IEnumerable<RetentionFloor> floors) => floors
        .Where(floor => floor.Repository == repository).Aggregate(found, (all, floor) => all.AtLeast(floor.Retention));

    /// <summary>The limits that the topology states.</summary>
    public static RetentionFloor Of(RepositorySettings repository)
    {
        var stated = Retention.InFileOf(repository);
        var full = stated.FullText is null ? 0 : stated.Full;
        return new(repository.Number, new(full, stated.Days, stated.Diff ?? 0) { Archive = 0 });
    }
}
