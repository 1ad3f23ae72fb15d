namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Consecutive WAL segments along a path of timelines.</summary>
/// <param name="Timeline">The last timeline of the path.</param>
/// <param name="SegmentSize">The size of a segment in bytes.</param>
/// <param name="Ranges">The numbers of the segments, with one range for each timeline.</param>
internal sealed record WalStretch(int Timeline, long SegmentSize, IReadOnlyList<WalStretch.Range> Ranges)
{
    /// <summary>The number of the first segment.</summary>
    public long First => Ranges[0].First;

    /// <summary>The number of the last segment.</summary>
    public long Last => Ranges[^1].Last;

    /// <summary>How many segments there are.</summary>
    public long Count => Last - First + 1;

    /// <summary>The rest of the stretch, from one of its segments on.</summary>
    public WalStretch From(long first) => this with
    {
        Ranges =
            [.. Ranges.Where(one => one.Last >= first).Select(one => one with { First = Math.Max(first, one.First) })],
    };

    /// <summary>Consecutive segments of one timeline.</summary>
    internal sealed record Range(int Timeline, long First, long Last);
}
