using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>The bytes that a copy restores, and the bytes of WAL that it replays.</summary>
internal sealed record CopySize(long Restored, long Wal)
{
    // A server removes replayed segments only after the next checkpoint but one.
    private const long RetainedWal = 4L << 30;

    // archive_timeout ends segments that are nearly empty. Only their size in the archive tells them from full ones.
    private const int BestCompression = 32;

    // In pg_wal, a segment that is nearly empty has its whole size. With archive_timeout at a minute, about this many
    // arrive while the default checkpoint_timeout passes three times.
    private const int RetainedEmptySegments = 16;

    // The segment that is being fetched, and the first one of the new timeline.
    private const int OwnSegments = 2;

    /// <summary>The most that pg_wal holds during the replay.</summary>
    public long InWalFolder { get; init; }

    /// <summary>The disk space: the files with a margin, the pages that the WAL writes, and the WAL itself.</summary>
    public long Needed => Restored + (Restored / 10) + Wal + InWalFolder + RecoverySpace.Prefetched;

    /// <summary>Estimates the WAL from the start of a backup set to a stop.</summary>
    public static CopySize Of(long restored, RecoveryWindows windows, RecoveryPath from, CopyStop last)
    {
        if (SpanOf(windows, from) is not var (_, archive, span))
        {
            return new(restored, 0);
        }

        var end = last.Target.Kind == RecoveryTargetKind.Immediate
            ? PgLsn.Parse(from.Set.LsnStop!)
            : last.Path.At ?? last.Target.AsLsn;
        var lastNumber = Math.Min(end?.Position / archive.SegmentSize ?? long.MaxValue, span.Last.Number);
        var (bytes, segments, time) = (0L, 0, last.Target.AsTime);
        for (var number = archive.NeededBy(from.Set)!.Value.First.Number; number <= lastNumber; number++)
        {
            var file = archive.Segments.GetValueOrDefault(span.Way.At(number, archive.SegmentSize));
            bytes += Math.Min(archive.SegmentSize, (file?.Size ?? 0) * BestCompression);
            segments++;
            if (file?.Time > time)
            {
                break;
            }
        }

        var empty = Math.Min(segments, RetainedEmptySegments) * archive.SegmentSize;
        var retained = Math.Min(Math.Max(bytes, empty), RetainedWal);
        return new(restored, bytes) { InWalFolder = retained + (OwnSegments * archive.SegmentSize) };
    }

    /// <summary>The stretch of WAL without a gap in which a path lies.</summary>
    public static WindowSpan? SpanOf(RecoveryWindows windows, RecoveryPath path) => windows.SpansOf(path.Set)
        .FirstOrDefault(span => span.Span.Way.Timeline == path.Timeline && span.Window.Sets.Contains(path.Set.Label));
}
