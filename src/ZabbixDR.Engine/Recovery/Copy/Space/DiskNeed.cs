using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Recovery.Copy.Space;

/// <summary>The estimated disk space for a write to the database in use, in bytes.</summary>
/// <param name="Data">The rows with their index entries.</param>
/// <param name="Wal">All WAL that the write makes.</param>
internal sealed record DiskNeed(long Data, long Wal)
{
    /// <summary>What a value needs besides its text in COPY: a row header, padding and an index entry.</summary>
    public const int RowOverhead = 75;

    private const long TwoSegments = 32L << 20, LargestReserve = 1L << 30;

    /// <summary>The temporary tables, which only the primary has.</summary>
    public long Temporary { get; init; }

    /// <summary>Whether the write can wait for the archiver. Otherwise the primary must hold all of its WAL.</summary>
    public bool IsSliced { get; init; }

    /// <summary>The size of the whole write that this is a slice of. The reserve follows it.</summary>
    public long Whole { get; init; } = Data;

    /// <summary>The size of the rows before any of them are compressed.</summary>
    public long Uncompressed { get; init; } = Data;

    /// <summary>Values that are inserted in slices. Each row and each index entry has a WAL record.</summary>
    public static DiskNeed OfValues(long bytes) => new(bytes, bytes * 3 / 2) { IsSliced = true };

    /// <summary>The same if complete chunks are compressed, unless that needs more space than it frees.</summary>
    /// <param name="bytes">All values, uncompressed.</param>
    /// <param name="kept">Their size at the end.</param>
    /// <param name="waiting">The most bytes that wait for compression, which sorts them without their indexes.</param>
    public static DiskNeed OfValues(long bytes, long kept, long waiting)
    {
        var (plain, data, sort) = (OfValues(bytes), kept + waiting, waiting * 6 / 10);
        return data + sort < bytes ? plain with { Data = data, Whole = data, Temporary = sort } : plain;
    }

    /// <summary>What the write asks of each file system whose free space is known.</summary>
    /// <param name="servers">The primary, and then the standbys.</param>
    public IReadOnlyList<DiskDemand> On(IReadOnlyList<ServerDisks> servers) =>
        [.. servers.SelectMany((server, index) => On(server, isPrimary: index == 0))];

    // Any of a table's tablespaces may get all rows.
    private IEnumerable<DiskDemand> On(ServerDisks server, bool isPrimary)
    {
        var wal = (IsSliced || !isPrimary) && server.WalGrowth is { } growth
            ? Math.Min(Wal, Math.Max(growth, TwoSegments))
            : Wal;
        var known = server.All.Where(disk => disk.Free is not null).ToList();
        return from disk in known.Select(one => known.First(other => IsSame(one, other))).Distinct()
               let data = server.Data.Any(one => IsSame(one, disk)) ? Data : 0
               let temporary = isPrimary && server.Temporary.Any(one => IsSame(one, disk)) ? Temporary : 0
               let log = IsSame(server.Wal, disk) ? wal : 0
               where data + temporary + log > 0
               select new DiskDemand(
                   server.Node, disk.MountPoint, disk.Free!.Value, data + temporary, log, ReserveOn(disk));
    }

    // A small write must work on a disk that is nearly full, so the reserve is never larger than the write.
    private long ReserveOn(DiskSpace disk) => Math.Max(
        Math.Min(Whole, TwoSegments), Math.Min(Math.Min(Whole / 10, LargestReserve), (disk.Size ?? 0) / 20));

    // Bind mounts and subvolumes show one file system under several mount points.
    private static bool IsSame(DiskSpace one, DiskSpace other) =>
        one.MountPoint == other.MountPoint || (one.Size, one.Free) == (other.Size, other.Free);
}

/// <summary>What a write asks of one file system, in bytes.</summary>
internal sealed record DiskDemand(string Node, string MountPoint, long Free, long Rows, long Wal, long Reserve)
{
    /// <summary>What is left beyond the reserve after the write; negative if it does not fit.</summary>
    public long Spare => Free - Rows - Wal - Reserve;

    public override string ToString()
    {
        (long Bytes, string Use)[] uses = [(Rows, "for rows"), (Wal, "for WAL"), (Reserve, "as a reserve")];
        var parts = uses.Where(one => one.Bytes > 0).Select(one => $"{ByteSize.ToText(one.Bytes)} {one.Use}");
        return $"{MountPoint} on {Node} has {ByteSize.ToText(Free)} free and needs about "
            + $"{ByteSize.ToText(Free - Spare)} ({string.Join(", ", parts)})";
    }
}
