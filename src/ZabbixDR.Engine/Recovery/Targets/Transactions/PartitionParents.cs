namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Finds the table that a partition or chunk belongs to. The catalog knows those that still exist. For the dropped
/// ones, the WAL has images of pg_inherits, and the transactions that created or dropped them: such a transaction
/// invalidates the cached definition of the parent, except when it drops a chunk.
/// </summary>
/// <param name="names">The catalogs.</param>
internal sealed class PartitionParents(RelationNames names)
{
    // By the number of a file or by OID. A relation's first file has its OID as its number.
    private readonly Dictionary<(uint Database, uint Number), uint> _parents = [];
    private readonly Dictionary<RelationFile, PgRelation> _oldFiles = [];
    private readonly HashSet<uint> _onlyPartitions = [];
    private readonly Dictionary<uint, PgRelation?> _onlyRoots = [];

    /// <summary>Takes in what the WAL says, in its order.</summary>
    public async Task LearnAsync(IReadOnlyList<WalDumpLine> lines, CancellationToken cancellation)
    {
        foreach (var row in lines.OfType<WalDumpLine.Inherits>())
        {
            _parents[(row.DatabaseOid, row.Child)] = row.Parent;
        }

        foreach (var transaction in lines.OfType<WalDumpLine.Regrouped>().Where(one => one.Files.Count > 0))
        {
            await names.PrepareAsync(transaction.Files, cancellation).ConfigureAwait(false);
            Learn(transaction);
        }

        // A transaction that gives a table a new file replaces its row of pg_class, which names the old file.
        foreach (var transaction in lines.OfType<WalDumpLine.Found>().Select(found => found.Transaction)
            .Where(one => one.Tables.Count > 0 && one.Made.Count > 0))
        {
            await names.PrepareAsync(transaction.Lost, cancellation).ConfigureAwait(false);
            foreach (var (file, table) in transaction.Lost
                .Join(transaction.Tables, file => file.Number, table => table.FileNode, (file, table) => (file, table)))
            {
                if (names.Find(file.Database, table.SchemaOid, table.Name) is { } current)
                {
                    _oldFiles[file] = current;
                }
            }
        }

        // The catalog knows only the last file, so compressions and rewrites are followed from the last to the first.
        foreach (var transaction in lines.OfType<WalDumpLine.Found>().Select(found => found.Transaction)
            .Where(one => one.Lost.Count > 0 && one.Made.Count > 0).Reverse())
        {
            await names.PrepareAsync([.. transaction.Lost, transaction.Made[0].File], cancellation)
                .ConfigureAwait(false);
            LearnFromCompression(transaction);
            if (RenewedBy(transaction) is { } table)
            {
                _oldFiles.TryAdd(transaction.Lost[0], table);
            }
        }
    }

    /// <summary>The table, if a transaction did nothing but copy one into new files; else null.</summary>
    public PgRelation? RewrittenBy(DumpedTransaction one) =>
        RenewedBy(one) is { } table && one.Changed.All(rows => rows.File != one.Made[0].File) ? table : null;

    /// <summary>The relation that had this file until it was rewritten; null if the WAL does not tell.</summary>
    public PgRelation? FormerOwnerOf(RelationFile file) => _oldFiles.GetValueOrDefault(file);

    /// <summary>The table whose partition or chunk has or had this file; null if there is none.</summary>
    public PgRelation? Of(RelationFile file) => OwnerOf(file) switch
    {
        { Parent: not 0 } partition => names.Root(file.Database, partition.Parent),
        _ when InCatalog(file) is null => Former(file.Database, file.Number),
        _ => null,
    };

    /// <summary>Whether all tables that a transaction created or dropped were partitions or chunks.</summary>
    public bool AreAllOf(uint xid) => _onlyPartitions.Contains(xid);

    /// <summary>The one table that a transaction's relations belong to, by their OIDs; null if not known.</summary>
    public PgRelation? OnlyRootOf(uint xid) => _onlyRoots.GetValueOrDefault(xid);

    // A rewrite first creates the table's file, and last drops its old one, which the commit lists first. It drops one
    // transient table. REPACK (CONCURRENTLY) and ALTER TABLE write rows into the new file, not pages.
    private PgRelation? RenewedBy(DumpedTransaction one) =>
        one.Made is [var (file, _), ..] && one.Made.Count == one.Lost.Count && one.Made.All(made => made.IsFilled)
        && one.Changed.All(rows => rows.File.IsInitial || one.Made.Any(made => made.File == rows.File))
        && one.Changed.Where(rows => rows.File.Number == RelationFile.Types).Sum(rows => rows.Deleted)
            == RelationFile.TypesOfTable
        && (names.Find(file) ?? FormerOwnerOf(file)) is { Kind: 'r' or 'm' } table && table.Oid < file.Number
            ? table
            : null;

    private PgRelation? InCatalog(RelationFile file) => names.Find(file) ?? names.Find(file.Database, file.Number);

    private PgRelation? OwnerOf(RelationFile file) => InCatalog(file) ?? FormerOwnerOf(file);

    // A compression truncates the chunk, with its TOAST table and its indexes. The commit lists their old files in the
    // reverse order of the new ones (RelationDropStorage). The other new files are those of the compressed table. A
    // full recompression has dropped as many before. A wrong name is worse than none, so the numbers must agree.
    private void LearnFromCompression(DumpedTransaction transaction)
    {
        var made = transaction.Made.Select(one => one.File).ToList();
        var sizes = transaction.Changed
            .FirstOrDefault(rows => names.Find(rows.File)?.FullName == PartitionUpkeep.Sizes);
        var successors = sizes switch
        {
            { Inserted: > 0, Deleted: 0 } => made.FindAll(IsRenewal),
            { Inserted: 1, Deleted: 1 } => made,
            _ => [],
        };
        if (successors.Count == transaction.Lost.Count)
        {
            var pairs = transaction.Lost.Reverse().Zip(successors);
            foreach (var (old, next) in pairs.Where(pair => IsRenewal(pair.Second)))
            {
                _oldFiles.TryAdd(old, OwnerOf(next)!);
            }
        }

        bool IsRenewal(RelationFile file) => OwnerOf(file) is { } owner && owner.Oid != file.Number;
    }

    private PgRelation? Former(uint database, uint number) =>
        _parents.TryGetValue((database, number), out var parent) ? names.Root(database, parent) : null;

    private void Learn(WalDumpLine.Regrouped transaction)
    {
        var database = transaction.Files[0].Database;
        var roots = transaction.Relations.Select(oid => names.Find(database, oid) switch
        {
            null => Former(database, oid),
            { IsParent: true } or { Parent: not 0 } => names.Root(database, oid),
            _ => null,
        }).OfType<PgRelation>().DistinctBy(root => root.Oid).ToList();

        _onlyRoots[transaction.Xid] = roots is [var single] ? single : null;

        // With another number of rows in pg_inherits, a table was no partition, and must not count for a parent.
        var tables = transaction.Types / RelationFile.TypesOfTable;
        var links = roots.ConvertAll(root => tables * (1 + root.PartitionedIndexes));
        if (links.Count == 0 || transaction.Links < links.Min() || transaction.Links > links.Max())
        {
            return;
        }

        _onlyPartitions.Add(transaction.Xid);
        if (roots is [var only])
        {
            foreach (var file in transaction.Files)
            {
                _parents[(database, file.Number)] = only.Oid;
            }
        }
    }
}
