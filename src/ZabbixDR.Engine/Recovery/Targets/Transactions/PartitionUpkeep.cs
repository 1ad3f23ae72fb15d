namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Recognizes the compression of chunks, and the retention of chunks and partitions. A transaction that destroyed
/// anything else is neither.
/// </summary>
/// <param name="dumped">The transaction.</param>
/// <param name="names">The catalogs.</param>
internal sealed class PartitionUpkeep(
    DumpedTransaction dumped, IReadOnlyList<PgRelationChange> changes, RelationNames names)
{
    /// <summary>The first compression of a chunk adds a row to this table, and a decompression deletes it.</summary>
    public const string Sizes = Catalog + "compression_chunk_size";

    private const string Catalog = "_timescaledb_catalog.";

    // A table and its TOAST table.
    private const int HeapsOfChunk = 2;

    private readonly List<PgRelationChange> _own =
        [.. changes.Where(change => change.Parent is not null || !IsTimescale(change))];

    private long Compressed => changes.Where(change => change.Relation == Sizes).Sum(change => change.Inserted);

    private long Decompressed => Deleted(Sizes);

    private long DroppedTables =>
        dumped.Changed.Where(rows => rows.File.Number == RelationFile.Types).Sum(rows => rows.Deleted)
        / RelationFile.TypesOfTable;

    /// <param name="arePartitions">Whether the WAL shows that all tables that it dropped were partitions.</param>
    public PgHousekeeping Classify(bool arePartitions)
    {
        if (IsCompression())
        {
            return PgHousekeeping.Compression;
        }

        return IsRetention(arePartitions) ? PgHousekeeping.Retention : PgHousekeeping.None;
    }

    private static bool IsTimescale(PgRelationChange change) =>
        change.Relation.StartsWith("_timescaledb_", StringComparison.Ordinal);

    // A recompression may only insert compressed rows, which no DELETE or UPDATE does (TimescaleDB,
    // tsl/src/compression/api.c). The chunk's file may have no name any more.
    private bool IsCompression()
    {
        var filled = changes.Count(change => change is { IsCompressed: true, Inserted: > 0 });
        return Compressed + Decompressed + filled > 0
            && _own.TrueForAll(change => change.Parent is not null || change.Relation == change.File)
            && Deleted(Catalog + "dimension_slice") == 0
            && DropsOnlyCompressedTables() && TruncatesAtMost(Math.Max(Compressed, filled)) && !DeletesRows(filled);
    }

    // A decompression drops one table for each chunk, and drop_chunks two. A recompression in memory replaces one.
    private bool DropsOnlyCompressedTables()
    {
        var replaced = dumped.Made.Count(made => names.Find(made.File)?.IsCompressed is true) - Compressed;
        return DroppedTables >= Decompressed && DroppedTables <= Decompressed + Math.Max(0, replaced);
    }

    private bool TruncatesAtMost(long chunks)
    {
        var truncated = _own.FindAll(change => change.Fate == PgRelationFate.Truncated);
        return truncated.Count <= chunks * HeapsOfChunk && truncated.Count(one => one.Relation != one.File) <= chunks;
    }

    // A user can decompress a chunk, delete from it and compress it in one transaction. TimescaleDB itself deletes
    // rows only from a chunk that it compresses and does not truncate.
    private bool DeletesRows(int filled) =>
        dumped.Changed.Any(rows => rows.Deleted > 0 && dumped.Lost.Contains(rows.File))
        || (Compressed + filled == 0 && _own.Exists(change => change.Deleted > 0));

    private bool IsRetention(bool arePartitions)
    {
        var wasDetached = DroppedTables == 1
            && _own.Exists(change => change is { Parent: not null, Fate: PgRelationFate.Dropped });
        var onlyDrops = _own.TrueForAll(change =>
            change is { Fate: PgRelationFate.Dropped } or { Fate: PgRelationFate.Kept, Deleted: 0 });
        var decompresses = Decompressed > 0 && _own.Exists(change => change.Inserted > 0);
        return DroppedTables > Decompressed && onlyDrops && !decompresses && Deleted(Catalog + "hypertable") == 0
            && (arePartitions || wasDetached || Deleted(Catalog + "chunk") + Decompressed >= DroppedTables);
    }

    private long Deleted(string table) =>
        changes.Where(change => change.Relation == table).Sum(change => change.Deleted);
}
