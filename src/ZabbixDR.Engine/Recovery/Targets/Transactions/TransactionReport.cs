namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Derives what a transaction did to each relation. The WAL names only files. If a file disappears, its relation was
/// dropped or got a new file: the changed rows of pg_class tell which, and so does the catalog if it still has the new
/// file.
/// </summary>
internal sealed class TransactionReport
{
    private readonly DumpedTransaction _dumped;
    private readonly RelationNames _names;
    private readonly PartitionParents _parents;
    private readonly Dictionary<RelationFile, PgRelationChange> _changes = [];

    private TransactionReport(DumpedTransaction dumped, RelationNames names, PartitionParents parents) =>
        (_dumped, _names, _parents) = (dumped, names, parents);

    public static async Task<PgWalTransaction> MakeAsync(
        DumpedTransaction dumped, int timeline, RelationNames names, PartitionParents parents,
        CancellationToken cancellation)
    {
        var files = dumped.Changed.Select(rows => rows.File).Concat(dumped.Made.Select(made => made.File));
        await names.PrepareAsync([.. files, .. dumped.Lost], cancellation).ConfigureAwait(false);
        var report = new TransactionReport(dumped, names, parents);
        if (parents.RewrittenBy(dumped) is { } table)
        {
            report.AddRewrite(table);
        }
        else
        {
            report.AddRows();
            report.AddFates();
        }

        var changes = report._changes.Values.OrderBy(Severity)
            .ThenByDescending(change => change.Deleted)
            .ThenByDescending(change => change.Updated + change.Inserted)
            .ThenBy(change => change.Relation, StringComparer.Ordinal).ToList();
        var upkeep = new PartitionUpkeep(dumped, changes, names).Classify(parents.AreAllOf(dumped.Xid));

        // Compression gives a chunk a new file, whose number is not its OID.
        if (upkeep != PgHousekeeping.None && changes.TrueForAll(change => change.Parent is null)
            && parents.OnlyRootOf(dumped.Xid) is { } root)
        {
            changes = changes.ConvertAll(one => one.Fate == PgRelationFate.Dropped
                ? one with { Parent = root.FullName, IsChunk = root.IsHypertable }
                : one);
        }

        return new PgWalTransaction
        {
            Time = dumped.Time,
            Xid = dumped.Xid,
            Lsn = dumped.Lsn,
            TargetTimeline = timeline,
            Changes = upkeep == PgHousekeeping.None ? report.NameDropped(changes) : changes,
            Housekeeping = upkeep,
            DroppedDatabases = dumped.Databases,
            IsPartial = dumped.IsPartial,
        };
    }

    private static int Severity(PgRelationChange change) => change.Fate switch
    {
        PgRelationFate.Dropped => 0,
        PgRelationFate.Truncated => 1,
        PgRelationFate.DroppedOrRewritten => 2,
        PgRelationFate.Kept => 3,
        _ => 4,
    };

    // A table is older than its chunks and partitions, so its file usually comes first.
    private List<PgRelationChange> NameDropped(List<PgRelationChange> changes)
    {
        var named =
            from change in changes
            where change is { Fate: PgRelationFate.Dropped, Parent: null } && change.Relation == change.File
            let file = RelationFile.Parse(change.File)
            join table in _dumped.Tables on file.Number equals table.FileNode
            orderby file.Number
            select change with { Relation = $"{_names.Schema(file.Database, table.SchemaOid)}.{table.Name}" };
        var partitioned =
            from table in _dumped.Tables
            where table.IsPartitioned
            let file = _dumped.Changed.First(rows => rows.File.Database != 0).File with { Number = table.FileNode }
            orderby file.Number
            select Of(file) with
            {
                Relation = $"{_names.Schema(file.Database, table.SchemaOid)}.{table.Name}",
                Fate = PgRelationFate.Dropped,
            };
        return [.. partitioned.Concat(named).UnionBy(changes, change => change.File)];
    }

    // The table may have got yet another file since, so its name is not that of the file.
    private void AddRewrite(PgRelation table)
    {
        var file = _dumped.Made[0].File;
        if (table.HasRows)
        {
            _changes[file] = Of(file) with { Relation = table.FullName, Fate = PgRelationFate.Rewritten };
        }
    }

    // Rows of a TOAST table do not count: they are parts of long values.
    private void AddRows()
    {
        foreach (var rows in _dumped.Changed.Where(rows => !rows.File.IsInitial && MayHaveRows(rows.File)))
        {
            _changes[rows.File] = OfRows(rows.File) with
            {
                Inserted = rows.Inserted,
                Updated = rows.Updated,
                Deleted = rows.Deleted,
            };
        }
    }

    // The table may have got a new file since this transaction.
    private PgRelationChange OfRows(RelationFile file) =>
        _names.Find(file) is null && !_dumped.Lost.Contains(file) && _parents.FormerOwnerOf(file) is { } table
            ? Of(file) with { Relation = table.FullName }
            : Of(file);

    private bool MayHaveRows(RelationFile file) =>
        (_names.Find(file) ?? _parents.FormerOwnerOf(file)) is not { HasRows: false };

    private void AddFates()
    {
        if (_dumped.Lost.Count == 0)
        {
            return;
        }

        var lost = _dumped.Lost.Where(file => !file.IsInitial).ToList();
        var renewed = _dumped.Made.Where(made => _names.Find(made.File)?.Oid != made.File.Number).ToList();
        var known = renewed.Count(made => _names.Find(made.File) is not null);
        var relationsDropped = RelationsDropped();
        if (relationsDropped > 0 && known < lost.Count)
        {
            // A rewrite deletes a row of pg_class too: that of the temporary relation which held the new file.
            var fate = renewed.Count == 0 ? PgRelationFate.Dropped : PgRelationFate.DroppedOrRewritten;
            lost.ForEach(file => Mark(file, fate));
        }
        else if (renewed.Count == 0)
        {
            lost.ForEach(file => Mark(file, PgRelationFate.Dropped));
        }

        foreach (var made in renewed.Where(made => MayHaveRows(made.File)))
        {
            if (relationsDropped == 0 || _names.Find(made.File) is not null)
            {
                var isEmptied = IsEmptied(made, relationsDropped);
                Mark(made.File, isEmptied ? PgRelationFate.Truncated : PgRelationFate.Rewritten);
            }
        }
    }

    // VACUUM FULL and CLUSTER copy pages, and ALTER TABLE inserts rows. TRUNCATE does neither: rows that are inserted
    // after it are new.
    private bool IsEmptied((RelationFile File, bool IsFilled) made, long relationsDropped) =>
        !made.IsFilled
        && (relationsDropped == 0 || !_dumped.Changed.Any(rows => rows.File == made.File && rows.Inserted > 0));

    private long RelationsDropped() =>
        _dumped.Changed.Where(rows => rows.File.Number == RelationFile.Relations).Sum(rows => rows.Deleted);

    private void Mark(RelationFile file, PgRelationFate fate) =>
        _changes[file] = (_changes.GetValueOrDefault(file) ?? Of(file)) with { Fate = fate };

    private PgRelationChange Of(RelationFile file) => new()
    {
        Relation = _names.Find(file)?.FullName ?? $"{file}",
        Parent = _parents.Of(file)?.FullName,
        IsChunk = _parents.Of(file)?.IsHypertable is true,
        IsCompressed = _names.Find(file)?.IsCompressed is true,
        Database = _names.Database(file),
        File = $"{file}",
    };
}
