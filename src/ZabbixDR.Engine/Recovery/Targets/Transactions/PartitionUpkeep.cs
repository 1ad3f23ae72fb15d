namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Recognizes the compression of chunks, and the retention of chunks and partitions. A transaction that destroyed
/// anything else is neither.
/// </summary>
internal static class PartitionUpkeep
{
    private const string Catalog = "_timescaledb_catalog.";
    private const string Sizes = Catalog + "compression_chunk_size";

    /// <summary>Classifies a transaction.</summary>
    /// <param name="changes">Its changes.</param>
    /// <param name="dropped">The number of tables that it dropped.</param>
    /// <param name="arePartitions">Whether the WAL shows that all of these were partitions.</param>
    /// <param name="insertsCompressed">Whether it inserted compressed rows.</param>
    public static PgHousekeeping Of(
        IReadOnlyList<PgRelationChange> changes, long dropped, bool arePartitions, bool insertsCompressed)
    {
        var own = changes.Where(change => change.Parent is not null || !IsTimescale(change)).ToList();
        if (own.TrueForAll(change => change.Parent is not null || change.Relation == change.File)
            && Deleted(changes, Catalog + "dimension_slice") == 0
            && (insertsCompressed || changes.Any(change => IsCompressing(change, own))))
        {
            return PgHousekeeping.Compression;
        }

        var chunks = Deleted(changes, Catalog + "chunk") + Deleted(changes, Sizes);
        var wasDetached = dropped == 1
            && own.Exists(change => change is { Parent: not null, Fate: PgRelationFate.Dropped });
        var onlyDrops = own.TrueForAll(change =>
            change is { Fate: PgRelationFate.Dropped } or { Fate: PgRelationFate.Kept, Deleted: 0 });
        return dropped > 0 && onlyDrops && Deleted(changes, Catalog + "hypertable") == 0
            && (arePartitions || wasDetached || chunks >= dropped)
            ? PgHousekeeping.Retention
            : PgHousekeeping.None;
    }

    // The first compression of a chunk records its sizes, and a decompression deletes them. A later compression only
    // inserts compressed rows, which no DELETE or UPDATE does (TimescaleDB, tsl/src/compression/api.c).
    private static bool IsCompressing(PgRelationChange change, List<PgRelationChange> own) => change.Relation == Sizes
        && (change.Inserted > 0
            || (change.Deleted > 0 && own.Exists(chunk => chunk is { Parent: not null, Inserted: > 0 })));

    private static bool IsTimescale(PgRelationChange change) =>
        change.Relation.StartsWith("_timescaledb_", StringComparison.Ordinal);

    private static long Deleted(IEnumerable<PgRelationChange> changes, string table) =>
        changes.Where(change => change.Relation == table).Sum(change => change.Deleted);
}
