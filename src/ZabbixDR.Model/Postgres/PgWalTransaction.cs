namespace ZabbixDR;

/// <summary>A committed transaction in the archived WAL, and its changes.</summary>
[TypeData(nameof(Time), nameof(Xid), nameof(Summary), SerializationDepth = 3)]
public sealed record PgWalTransaction
{
    private const int MostParts = 4;

    /// <summary>The commit time, by the clock of the primary.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The number of the transaction. A recovery accepts it as a target.</summary>
    public required uint Xid { get; init; }

    /// <summary>The LSN of the commit record.</summary>
    public required PgLsn Lsn { get; init; }

    /// <summary>
    /// The timeline on whose path the transaction was found. A recovery follows it: an earlier recovery may have left
    /// another transaction with the same number.
    /// </summary>
    public required int TargetTimeline { get; init; }

    /// <summary>
    /// The changes to each relation, first those that were asked for, then the most destructive. Relations of the
    /// catalogue and temporary relations are left out.
    /// </summary>
    public required IReadOnlyList<PgRelationChange> Changes { get => field.Listed(); init; }

    /// <summary>The dropped databases, by object identifier.</summary>
    public required IReadOnlyList<string> DroppedDatabases { get => field.Listed(); init; }

    /// <summary>
    /// True if the transaction may have begun before the WAL that was read. Its counts can then be too low.
    /// </summary>
    public required bool IsPartial { get; init; }

    /// <summary>The routine work that it looks like.</summary>
    public PgHousekeeping Housekeeping { get; init; }

    /// <summary>Its entries in Zabbix's audit log.</summary>
    public IReadOnlyList<ZabbixAuditEntry> Audit { get => field.Listed(); init; } = [];

    /// <summary>The Zabbix user who made the change; null if the audit log has no entry.</summary>
    public string? User => Audit is [var entry, ..] ? entry.User : null;

    /// <summary>
    /// What it did in Zabbix, such as "Admin deleted host web01"; null if only its tables are known.
    /// </summary>
    public string? Activity { get; init; }

    /// <summary>The total number of inserted rows.</summary>
    public long Inserted => Changes.Sum(change => change.Inserted);

    /// <summary>The total number of updated rows.</summary>
    public long Updated => Changes.Sum(change => change.Updated);

    /// <summary>The total number of deleted rows.</summary>
    public long Deleted => Changes.Sum(change => change.Deleted);

    /// <summary>True if the transaction dropped, truncated or rewrote something.</summary>
    public bool IsDestructive =>
        DroppedDatabases.Count > 0 || Changes.Any(change => change.Fate != PgRelationFate.Kept);

    /// <summary>A short description of the changes.</summary>
    public string Summary => Housekeeping switch
    {
        PgHousekeeping.Housekeeper => $"[housekeeper] {Describe(MostParts)}",
        PgHousekeeping.Compression => $"[compression] chunks of {Parents()}",
        PgHousekeeping.Retention => $"[retention] dropped {(HasChunks ? "chunks" : "partitions")} of {Parents()}",
        _ => Activity is null ? Describe(MostParts) : $"{Activity} ({Describe(1)})",
    };

    // Only TimescaleDB's catalog shows that a file without a known parent was a chunk.
    private bool HasChunks => Changes.Any(change => change.IsChunk || change.Relation == "_timescaledb_catalog.chunk");

    /// <inheritdoc/>
    public override string ToString() => $"{Xid}: {Summary}";

    private string Parents()
    {
        var parents = Changes.Select(change => change.Parent).OfType<string>().Distinct().ToList();
        return parents.Count == 0 ? "an unknown table" : string.Join(", ", parents);
    }

    private string Describe(int most)
    {
        var words = DroppedDatabases.Select(database => $"dropped database {database}")
            .Concat(Changes.GroupBy(GroupOf).Select(Describe)).ToList();
        if (words.Count == 0)
        {
            return "changed only the catalogue, or nothing";
        }

        var more = words.Count > most ? $"; and {words.Count - most} more" : "";
        var earlier = IsPartial ? "; perhaps more, before the WAL that was read" : "";
        return $"{string.Join("; ", words.Take(most))}{more}{earlier}";
    }

    // The partitions of a table are described together. So are dropped files without a name: a table is several files,
    // and their numbers say nothing.
    private static string GroupOf(PgRelationChange change)
    {
        if (change.Parent is not null)
        {
            var isOfBatches = change is { IsCompressed: true, Fate: PgRelationFate.Kept };
            return $"{change.Fate} {isOfBatches} {change.Database} {change.Parent}";
        }

        var isDropped = change.Fate is PgRelationFate.Dropped or PgRelationFate.DroppedOrRewritten;
        var hasRows = change is not { Inserted: 0, Updated: 0, Deleted: 0 };
        return isDropped && !hasRows && change.Relation == change.File ? $"{change.Fate}" : change.File;
    }

    private string Describe(IGrouping<string, PgRelationChange> alike)
    {
        var first = alike.First();
        if (alike.Key == nameof(PgRelationFate.Dropped)
            && Changes.Any(one => one is { Fate: PgRelationFate.Dropped, Parent: null } && one.Relation != one.File))
        {
            return alike.Count() == 1 ? "dropped 1 more file" : $"dropped {alike.Count()} more files";
        }

        var ofTable = Changes.Where(change => change.Table == first.Table).ToList();
        var mayDecompress = ofTable.Exists(change => change is { IsCompressed: true, Deleted: > 0 })
            && ofTable.Exists(change => change is { IsCompressed: false, Inserted: > 0 });
        if (alike.Count() == 1)
        {
            return first.Describe(mayDecompress);
        }

        var together = first with
        {
            Relation = first.File,
            Inserted = alike.Sum(change => change.Inserted),
            Updated = alike.Sum(change => change.Updated),
            Deleted = alike.Sum(change => change.Deleted),
        };
        return first.Parent is null
            ? $"{PgRelationChange.Word(first.Fate)} {alike.Count()} files: {first.File} and others"
            : together.Describe(mayDecompress);
    }
}
