namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>An archived WAL segment. Its last record may end in the next one.</summary>
/// <param name="Name">The name of the segment.</param>
/// <param name="Next">The segment that a recovery reads after it; null if the archive does not have that one.</param>
internal readonly record struct SegmentToSearch(string Name, string? Next)
{
    /// <summary>The segment with a number on the path of a span.</summary>
    public static SegmentToSearch On(WalArchive archive, RecoverySpan span, long number)
    {
        var (size, next) = (archive.SegmentSize, span.Way.At(number + 1, archive.SegmentSize));
        return new(span.Way.At(number, size).Name(size), archive.Segments.ContainsKey(next) ? next.Name(size) : null);
    }
}
