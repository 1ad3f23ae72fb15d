using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>A timeline whose commits a recovery would leave behind, although it may be the one in service.</summary>
/// <param name="Number">The timeline.</param>
/// <param name="Until">When its last segment was archived; null if it has none.</param>
/// <param name="Instead">The timeline that the recovery would follow.</param>
/// <param name="IsReachable">Whether a backup set leads to it.</param>
internal sealed record LaterTimeline(int Number, DateTimeOffset? Until, int Instead, bool IsReachable)
{
    public string Loss => $"what was committed on timeline {Number}"
        + (Until is { } time ? $", which was archived until {TargetTime.Text(time)}" : "");

    /// <summary>Finds such a timeline; null if there is none.</summary>
    /// <param name="record">The history that its repository has in service; null if it has no record.</param>
    /// <param name="cluster">What the servers say.</param>
    /// <param name="chosen">The timeline that the recovery would follow.</param>
    /// <param name="spans">The spans that the sets allow.</param>
    public static LaterTimeline? Find(
        WalArchive archive, HistoryRecord? record, ClusterTimeline cluster, int chosen, IEnumerable<RecoverySpan> spans)
    {
        var reached = spans.SelectMany(span => span.Way.Timelines).ToHashSet();
        var way = archive.Ways.GetValueOrDefault(chosen) ?? TimelinePath.Alone(chosen);

        // If a server tells its timeline, a higher one is a copy's, unless the record says otherwise.
        var later = cluster is { Primary: null, Servers: [] }
            ? archive.Segments.Keys.Select(segment => (int?)segment.Timeline)
                .Where(timeline => timeline > chosen && !reached.Contains(timeline.Value)).Max()
            : null;
        return ((HistoryRecord.For(way, record) is null ? record!.Path?.Timeline : null) ?? later) is { } number
            && number != chosen
                ? new(number, LastOf(number), chosen, reached.Contains(number))
                : null;

        DateTimeOffset? LastOf(int timeline) =>
            archive.Segments.Where(one => one.Key.Timeline == timeline).Max(one => (DateTimeOffset?)one.Value.Time);
    }
}
