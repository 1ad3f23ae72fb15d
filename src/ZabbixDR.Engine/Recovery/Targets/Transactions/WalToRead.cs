using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>The archived WAL of a repository that can contain commits since a given time.</summary>
/// <param name="Repository">The repository's number.</param>
/// <param name="Path">The path through the timelines.</param>
/// <param name="SegmentSize">The size of a segment in bytes.</param>
/// <param name="Stretches">The archived segments, in order; empty if all archived WAL is older.</param>
/// <param name="BeginsThere">
/// Whether no earlier WAL is archived, so that commits before the first one are unknown.
/// </param>
internal sealed record WalToRead(
    int Repository, TimelinePath Path, long SegmentSize, IReadOnlyList<WalStretch> Stretches, bool BeginsThere)
{
    // The tolerated difference between the clocks of the primary and the storage.
    private static readonly TimeSpan s_clockDifference = TimeSpan.FromMinutes(1);

    /// <summary>When each segment of the stretches was archived, in their order.</summary>
    public IReadOnlyList<DateTimeOffset> Archived { get; init; } = [];

    /// <summary>The number of segments that are missing between the stretches.</summary>
    public long Missing => Stretches.Count == 0
        ? 0
        : Stretches[^1].Last - Stretches[0].First + 1 - Stretches.Sum(stretch => stretch.Count);

    /// <summary>Whether all WAL since the given time is there.</summary>
    public bool IsWhole => !BeginsThere && Missing == 0;

    /// <summary>
    /// Finds the WAL. A segment is archived after its last commit, so the first segment that was archived at or after
    /// the given time can contain the first commit. One more segment before it is included, for transactions that began
    /// shortly before. The end depends on the commits: a segment that was archived late is older than its file.
    /// </summary>
    /// <param name="content">The repository.</param>
    /// <param name="timeline">The timeline to follow; null for the cluster's current one.</param>
    /// <param name="cluster">The cluster's current timeline.</param>
    /// <param name="after">The given time.</param>
    /// <returns>The WAL; null if the repository does not have that timeline, or has no WAL.</returns>
    public static WalToRead? Find(
        RepositoryContent content, int? timeline, ClusterTimeline cluster, DateTimeOffset after)
    {
        var archive = content.ArchiveOf(null);
        if (archive is not { Segments.Count: > 0 })
        {
            return null;
        }

        var followed = timeline ?? cluster.In(archive).Timeline ?? archive.Ways.Keys.DefaultIfEmpty().Max();
        if (archive.Ways.GetValueOrDefault(followed) is not { } path)
        {
            return null;
        }

        var size = archive.SegmentSize;
        var present = archive.Segments.Keys.Where(segment => path.At(segment.Number, size) == segment)
            .OrderBy(segment => segment.Number).ToList();
        var first = present.FindIndex(segment => archive.Segments[segment].Time >= after - s_clockDifference);
        if (first < 0)
        {
            return new WalToRead(content.Repository, path, size, [], BeginsThere: present.Count == 0);
        }

        var needed = present[Math.Max(0, first - 1)..];
        return new WalToRead(content.Repository, path, size, Split(path.Timeline, size, needed), first == 0)
        {
            Archived = [.. needed.Select(segment => archive.Segments[segment].Time)],
        };
    }

    /// <summary>
    /// The names of the first and the last missing segment before a stretch; null if none is missing.
    /// </summary>
    public (string First, string Last)? MissingBefore(int stretch) =>
        stretch == 0 ? null : (Name(Stretches[stretch - 1].Last + 1), Name(Stretches[stretch].First - 1));

    /// <summary>The name of a segment on the path.</summary>
    public string Name(long number) => Path.At(number, SegmentSize).Name(SegmentSize);

    private static List<WalStretch> Split(int timeline, long size, List<WalSegment> segments)
    {
        var stretches = new List<WalStretch>();
        var ranges = new List<WalStretch.Range>();
        foreach (var segment in segments)
        {
            var isNext = ranges.Count > 0 && segment.Number == ranges[^1].Last + 1;
            if (isNext && segment.Timeline == ranges[^1].Timeline)
            {
                ranges[^1] = ranges[^1] with { Last = segment.Number };
                continue;
            }

            if (ranges.Count > 0 && !isNext)
            {
                stretches.Add(new WalStretch(timeline, size, ranges));
                ranges = [];
            }

            ranges.Add(new WalStretch.Range(segment.Timeline, segment.Number, segment.Number));
        }

        return [.. stretches, new WalStretch(timeline, size, ranges)];
    }
}
