using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// The cluster's timeline, as its own servers report it. The archive cannot tell: a copy of the database that was
/// restored elsewhere and promoted archives a newer timeline into the same stanza.
/// </summary>
internal sealed record ClusterTimeline
{
    /// <summary>The server that accepts writes; null where none does, and where several do.</summary>
    public PrimaryNode? Primary { get; init; }

    /// <summary>The servers that answered, where there is no primary.</summary>
    public IReadOnlyList<ServerTimeline> Servers { get; init; } = [];

    /// <summary>The cluster's database; null if no server has told it.</summary>
    public string? SystemIdentifier => Primary?.SystemIdentifier
        ?? Servers.Select(server => server.Control?.SystemIdentifier).FirstOrDefault(known => known is not null);

    /// <summary>The cluster's last change of timeline, as Patroni recorded it; null where it is not known.</summary>
    public (int Parent, PgLsn At)? LastFork { get; init; }

    /// <summary>A timeline that only the server's pg_wal has, and that the recovery will archive.</summary>
    public int? Unarchived { get; init; }

    /// <summary>Why the cluster's timeline may not be known, such as that no server answered.</summary>
    public string Why { get; init; } = "no server was queried";

    /// <summary>True where several servers accept writes: then none of their timelines is the cluster's.</summary>
    public bool IsSplit { get; init; }

    /// <summary>Finds the cluster's timeline in an archive, whatever backups there are.</summary>
    /// <returns>
    /// The timeline; or null, and why it is not known. Where no server answers, it is the only timeline from which no
    /// other one branches off.
    /// </returns>
    public (int? Timeline, string? WhyUnknown) In(WalArchive archive)
    {
        var parents = archive.Ways.Values.Select(path => path.Fork?.Parent).ToHashSet();
        return In(archive.Ways, [.. archive.Ways.Keys.Where(timeline => !parents.Contains(timeline))]);
    }

    /// <summary>Finds the cluster's timeline in an archive.</summary>
    /// <param name="paths">The path to each timeline of the archive.</param>
    /// <param name="ends">The timelines at which a recovery can end.</param>
    /// <param name="isAbandoned">Whether the cluster is known to have left a timeline; null if that is unknown.</param>
    /// <returns>The timeline; or null, and why it is not known.</returns>
    public (int? Timeline, string? WhyUnknown) In(
        IReadOnlyDictionary<int, TimelinePath> paths, IReadOnlyCollection<int> ends, Predicate<int>? isAbandoned = null)
    {
        if (IsSplit)
        {
            return (null, Why);
        }

        if (Primary is { } primary)
        {
            return paths.TryGetValue(primary.Timeline, out var path) && IsForeign(path)
                ? (null, DescribeForeign(path))
                : (primary.Timeline, null);
        }

        // A standby reports the timeline of its last restart point. For some minutes after a promotion, its position
        // is beyond the end of that timeline.
        var own = ends.Where(end => !IsForeign(paths[end])).ToList();
        var possible = own.Where(end => Servers.All(server => paths[end].Passes(server.Timeline, server.Lsn))).ToList();
        if (possible.Count == 0)
        {
            possible = [.. own.Where(end => Servers.All(server => paths[end].Timelines.Contains(server.Timeline)))];
        }

        if (possible.Count > 1 && LastFork is { } fork
            && possible.Where(end => paths[end].Fork == fork).ToList() is [var latest])
        {
            return (latest, null);
        }

        if (isAbandoned is not null && possible.FindAll(end => !isAbandoned(end)) is [var last])
        {
            return (last, null);
        }

        return possible switch
        {
            [var only] => (only, null),
            [] => (null, $"no archived timeline contains the servers' positions ({Why})"),
            _ => (null, Why),
        };
    }

    // Two timelines with the same number branched off the same parent at different positions: one of them is a copy's.
    private bool IsForeign(TimelinePath path) =>
        path.Fork is { } fork && LastFork is { } own && own.Parent == fork.Parent && own.At != fork.At;

    private string DescribeForeign(TimelinePath path) =>
        $"the archive's timeline {path.Timeline} branched off timeline {path.Fork!.Value.Parent} at "
        + $"{path.Fork.Value.At}, but the cluster's did so at {LastFork!.Value.At}: "
        + "a copy of the database has archived a timeline with the same number";
}
