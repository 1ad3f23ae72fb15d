using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

/// <summary>Tells from the WAL which tables of values have lost rows.</summary>
internal static class DeletedValues
{
    // To read a byte of WAL takes about as long as to restore this many.
    private const int WalCost = 6;
    private const long LittleWal = 256 << 20;

    /// <summary>The changes by which a transaction has deleted rows of history or trends.</summary>
    public static IReadOnlyList<PgRelationChange> In(PgWalTransaction transaction, ZabbixTables zabbix) =>
    [
        .. transaction.Changes.Where(change =>
            change.Deleted > 0 && zabbix.NameOf(change) is { } name && TableKinds.HasValues(name)),
    ];

    /// <summary>
    /// The least number of values that a copy must have for these changes. To delete a part of a compressed batch,
    /// TimescaleDB deletes the batch and then some of its rows, so the two counts must not be added.
    /// </summary>
    public static long AtLeast(IEnumerable<PgRelationChange> deleted) =>
        deleted.GroupBy(change => change.IsCompressed).Max(same => same.Sum(change => change.Deleted));

    /// <summary>
    /// The files without a name from which a transaction has deleted rows. VACUUM FULL, pg_repack and compression give
    /// a table a new file, so only the catalog of a copy can tell whether the old one had values.
    /// </summary>
    public static IReadOnlyList<uint> UnnamedFiles(PgWalTransaction? transaction, ZabbixTables zabbix) =>
    [
        .. from change in transaction is { IsDestructive: false } ? transaction.Changes : []
           where change.Deleted > 0 && change.Table == change.File && change.Database == zabbix.Database
           select RelationFile.Parse(change.File).Number,
    ];

    /// <summary>A deletion that cuts into a compressed chunk also changes TimescaleDB's own tables.</summary>
    public static bool IsWithoutConfiguration(PgWalTransaction transaction) => transaction.Changes.All(change =>
        change.Table.StartsWith("_timescaledb_", StringComparison.Ordinal)
        || TableKinds.IsUnsearched(change.Table.Split('.')[^1]));

    /// <summary>The files of the chunks that a transaction has dropped, unless they are of other tables.</summary>
    public static IReadOnlyList<uint> DroppedChunks(PgWalTransaction? transaction, ZabbixTables zabbix)
    {
        var changes = transaction is { Housekeeping: PgHousekeeping.Retention } ? transaction.Changes : [];
        var dropped = changes.Where(one => one.Fate == PgRelationFate.Dropped && one.Database == zabbix.Database)
            .ToList();
        var mayHaveValues = dropped.TrueForAll(one => one.Parent is null)
            || dropped.Exists(one => TableKinds.HasValues(zabbix.NameOf(one) ?? ""));
        return mayHaveValues && changes.Any(one => one.Relation == "_timescaledb_catalog.chunk")
            ? [.. dropped.Select(one => RelationFile.Parse(one.File).Number)]
            : [];
    }

    /// <summary>The tables of Zabbix that have lost rows in some transactions; null if that cannot be told.</summary>
    public static HashSet<string>? TablesOf(IEnumerable<PgWalTransaction> transactions, ZabbixTables zabbix)
    {
        var tables = new HashSet<string>();

        // Compression keeps the values, and those of a dropped partition have no place to go back to.
        foreach (var transaction in transactions.Where(one => one is not (
            { Housekeeping: PgHousekeeping.Retention }
            or { Housekeeping: PgHousekeeping.Compression, IsDestructive: true })))
        {
            var losses = transaction.Changes
                .Where(change => change.Deleted > 0 || change.Fate != PgRelationFate.Kept).ToList();
            if (losses.Exists(change => change.Table == change.File
                || change.Table.EndsWith("_chunk_compressed", StringComparison.Ordinal)
                || change.Table.StartsWith("_timescaledb_internal.compress", StringComparison.Ordinal)))
            {
                return null;
            }

            tables.UnionWith(losses.Select(zabbix.NameOf).OfType<string>());
        }

        return tables;
    }

    /// <summary>
    /// Reads the WAL from some transactions to now. Until the housekeeper has run, production has all values of a
    /// deleted item, and no history must be restored. Only complete WAL proves that.
    /// </summary>
    /// <returns>The tables; null if the WAL cannot tell, or if a restore is faster.</returns>
    public static async Task<HashSet<string>?> SinceAsync(
        ZabbixWriter writer, IReadOnlyList<UndoPart> parts, Operation operation, CancellationToken cancellation)
    {
        var oldest = parts.MinBy(part => part.Path.At)!.Path;
        if (parts.Any(part => part.Path.Timeline != writer.Timeline) || oldest.CommittedAt is not { } since
            || writer.Lsn - oldest.At > Math.Max(LittleWal, oldest.Set.DatabaseSize / WalCost))
        {
            return null;
        }

        // The clock of the primary may be ahead of this machine's.
        var search = new TransactionSearch(since.AddSeconds(-1), Clock.Now.AddDays(1))
        {
            All = true,
            ArchiveWal = true,
            IsWalOnly = true,
        };
        var warnings = new Warnings();
        var (found, _) = await DrException.TryAsync(
            () => FindTransactions.RunAsync(writer.Deployment, search, operation.Progress, warnings, cancellation))
            .ConfigureAwait(false);
        var later = found?.Where(one => one.Lsn >= oldest.At).ToList() ?? [];
        var isComplete = !warnings.HasAny && later.Exists(one => one.Lsn == oldest.At)
            && later.Exists(one => one.Xid == parts[0].Result.UndoneBy) && !later.Exists(one => one.IsPartial);
        return isComplete ? TablesOf(later, writer.Tables) : null;
    }

    private sealed class Warnings : IProgress<OperationMessage>
    {
        public bool HasAny { get; private set; }

        public void Report(OperationMessage value) => HasAny |= value.IsWarning;
    }
}
