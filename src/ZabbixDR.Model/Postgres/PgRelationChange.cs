using System.Globalization;

namespace ZabbixDR;

/// <summary>The changes of a transaction to one relation.</summary>
public sealed record PgRelationChange
{
    /// <summary>
    /// The name with its schema, such as <c>public.hosts</c>. If neither the catalogue nor the WAL has it, its
    /// <see cref="File"/>. A dropped table appears as several of these: its own file, and those of its indexes and its
    /// TOAST table.
    /// </summary>
    public required string Relation { get; init; }

    /// <summary>
    /// The table that the relation is a partition or a chunk of, with its schema; null for other relations.
    /// </summary>
    public string? Parent { get; init; }

    /// <summary>True if the <see cref="Parent"/> is a hypertable of TimescaleDB.</summary>
    public bool IsChunk { get; init; }

    /// <summary>
    /// True if the relation holds the compressed rows of a chunk. Its counts are then batches of up to 1,000 rows.
    /// </summary>
    public bool IsCompressed { get; init; }

    /// <summary>The table that the change is attributed to: the <see cref="Parent"/>, or the relation itself.</summary>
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
    public override string ToString() => Describe(mayDecompress: false);

    /// <param name="mayDecompress">
    /// Whether the transaction deleted batches of the table and inserted rows. To change a part of a batch, TimescaleDB
    /// moves its rows back into the chunk. The WAL does not tell that from a user's DELETE and INSERT.
    /// </param>
    internal string Describe(bool mayDecompress)
    {
        (string Word, long Count)[] counts =
        [
            (mayDecompress && IsCompressed ? "deleted or decompressed" : "deleted", Deleted),
            ("updated", Updated),
            (mayDecompress && !IsCompressed ? "decompressed or inserted" : "inserted", Inserted),
        ];
        var rows = string.Join(", ", counts.Where(count => count.Count > 0)
            .Select(count => string.Create(CultureInfo.InvariantCulture, $"{count.Word} {count.Count}")));
        var unit = IsCompressed ? "compressed batches" : "rows";
        if (Fate == PgRelationFate.Kept)
        {
            return $"{rows} {unit} of {Table}";
        }

        var (what, part) = (Relation, IsChunk ? "chunk" : "partition");
        if (Parent is not null)
        {
            what = Relation == File ? $"{part}s of {Parent}" : $"{part} {Relation} of {Parent}";
        }

        return $"{Word(Fate)} {what}{(rows.Length > 0 ? $", {rows} {unit} of it" : "")}";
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
