using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>Where the WAL of a server or of an archive ends.</summary>
/// <param name="Path">The timelines that lead there.</param>
/// <param name="Position">The position at which the next record would begin.</param>
/// <param name="QuietFrom">
/// No commit begins at or after this position. Checkpoints and segment switches may, but they carry no data.
/// </param>
internal sealed record WalEnd(TimelinePath Path, PgLsn Position, PgLsn QuietFrom)
{
    // SizeOfXLogShortPHD, SizeOfXLogLongPHD and XLOG_BLCKSZ in xlog_internal.h.
    private const int PageHeader = 24;
    private const int SegmentHeader = 40;
    private const int Page = 8192;

    public int Timeline => Path.Timeline;

    /// <summary>An end of which only the position is known, so that any record before it may be a commit.</summary>
    public static WalEnd At(int timeline, PgLsn position) => new(TimelinePath.Alone(timeline), position, position);

    /// <summary>The position of the first record after the segment that contains a position.</summary>
    public static PgLsn AfterSegment(PgLsn within, long size) =>
        new((((within.Position / size) + 1) * size) + SegmentHeader);

    /// <summary>The position of the record that follows one with this start and length.</summary>
    public static PgLsn AfterRecord(PgLsn start, long length, long segmentSize)
    {
        var (position, left) = (start.Position, (length + 7) / 8 * 8);
        while (left >= Page - (position % Page))
        {
            left -= Page - (position % Page);
            position += Page - (position % Page);
            position += position % segmentSize == 0 ? SegmentHeader : PageHeader;
        }

        return new(position + left);
    }

    /// <summary>The fork after which the other WAL is on another path; null if it ends before any.</summary>
    public PgLsn? ForkOf(WalEnd other) =>
        Path.PartsFrom(other.Path) is { } fork && fork < other.Position ? fork : null;

    /// <summary>Whether this WAL has every commit of the other one.</summary>
    public bool Covers(WalEnd other) => other.QuietFrom <= Position && !(ForkOf(other) < other.QuietFrom);

    public override string ToString() => $"{Position} on timeline {Timeline}";
}
