namespace ZabbixDR;

/// <summary>A committed transaction in the archived WAL, and its changes.</summary>
public sealed partial record PgWalTransaction
{
    /// <summary>The commit time, by the clock of the primary.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The number of the transaction. A recovery accepts it as a target.</summary>
    public required uint Xid { get; init; }

    /// <summary>The LSN of the commit record.</summary>
    public required PgLsn Lsn { get; init; }

    /// <summary>
    /// The timeline on whose path the transaction was found. A recovery follows it: an earlier recovery can have left
    /// another transaction with the same number.
    /// </summary>
    public required int TargetTimeline { get; init; }

    /// <summary>
    /// The changes to each relation, the most destructive first. Relations of the catalogue and temporary relations are
    /// left out.
    /// </summary>
    public required IReadOnlyList<PgRelationChange> Changes { get => field.Listed(); init; }

    /// <summary>The dropped databases, by object identifier.</summary>
    public required IReadOnlyList<string> DroppedDatabases { get => field.Listed(); init; }

    /// <summary>
    /// True if the transaction may have begun before the WAL that was read. Its counts can then be too low.
    /// </summary>
    public required bool IsPartial { get; init; }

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
    public string Summary
    {
        get
        {
            const int Most = 4;
            var words = DroppedDatabases.Select(database => $"dropped database {database}")
                .Concat(Changes.GroupBy(GroupOf).Select(Describe)).ToList();
            if (words.Count == 0)
            {
                return "changed only the catalogue, or nothing";
            }

            var more = words.Count > Most ? $"; and {words.Count - Most} more" : "";
            var earlier = IsPartial ? "; perhaps more, before the WAL that was read" : "";
            return $"{string.Join("; ", words.Take(Most))}{more}{earlier}";
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Xid}: {Summary}";

    // Dropped files without a name are described together: a table is several files, and their numbers say nothing.
    private static string GroupOf(PgRelationChange change)
    {
        var isDropped = change.Fate is PgRelationFate.Dropped or PgRelationFate.DroppedOrRewritten;
        var hasRows = change is not { Inserted: 0, Updated: 0, Deleted: 0 };
        return isDropped && !hasRows && change.Relation == change.File ? $"{change.Fate}" : change.File;
    }

    private static string Describe(IGrouping<string, PgRelationChange> alike) => alike.Count() == 1
        ? $"{alike.First()}"
        : $"{PgRelationChange.Word(alike.First().Fate)} {alike.Count()} files: {alike.First().File} and others";
}
