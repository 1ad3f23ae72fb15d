using System.Globalization;

namespace ZabbixDR;

/// <summary>The changes of a transaction to one relation.</summary>
public sealed record PgRelationChange
{
    /// <summary>
    /// The name with its schema, such as <c>public.hosts</c>. If neither the catalogue nor the WAL has it, its
    /// <see cref="File"/>. A dropped table is several of these: its own file, and those of its indexes and its TOAST
    /// table.
    /// </summary>
    public required string Relation { get; init; }

    /// <summary>
    /// The table that the relation is a partition or a chunk of, with its schema; null for other relations.
    /// </summary>
    public string? Parent { get; init; }

    /// <summary>The table that the change counts for: the <see cref="Parent"/>, or the relation itself.</summary>
    public string Table => Parent ?? Relation;

    /// <summary>The name of the database, or its object identifier if the database no longer exists.</summary>
    public required string Database { get; init; }

    /// <summary>The file: tablespace, database and filenode, as in pg_waldump.</summary>
    public required string File { get; init; }

    /// <summary>What happened to the relation as a whole.</summary>
    public PgRelationFate Fate { get; init; }

    /// <summary>The number of inserted rows.</summary>
    public long Inserted { get; init; }

    /// <summary>The number of updated rows.</summary>
    public long Updated { get; init; }

    /// <summary>The number of deleted rows.</summary>
    public long Deleted { get; init; }

    /// <inheritdoc/>
    public override string ToString()
    {
        (string Word, long Count)[] counts = [("deleted", Deleted), ("updated", Updated), ("inserted", Inserted)];
        var rows = string.Join(", ", counts.Where(count => count.Count > 0)
            .Select(count => string.Create(CultureInfo.InvariantCulture, $"{count.Word} {count.Count}")));
        if (Fate == PgRelationFate.Kept)
        {
            return $"{rows} rows of {Table}";
        }

        var what = Relation;
        if (Parent is not null)
        {
            what = Relation == File ? $"partitions of {Parent}" : $"partition {Relation} of {Parent}";
        }

        return $"{Word(Fate)} {what}{(rows.Length > 0 ? $", {rows} rows of it" : "")}";
    }

    /// <summary>The change of a relation, as a verb.</summary>
    internal static string Word(PgRelationFate fate) => fate switch
    {
        PgRelationFate.Truncated => "truncated",
        PgRelationFate.Rewritten => "rewrote",
        PgRelationFate.Dropped => "dropped",
        _ => "dropped or rewrote",
    };
}
