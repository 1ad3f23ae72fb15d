namespace ZabbixDR;

/// <summary>The result of restoring one table into the running database.</summary>
[TypeData(SerializationDepth = 3)]
public sealed record PgTableRestore
{
    /// <summary>The restored table, with its schema.</summary>
    public required string Table { get; init; }

    /// <summary>The number of rows that the server received.</summary>
    public required long Rows { get; init; }

    /// <summary>The number of rows that the copy sent. If the numbers differ, nothing is restored.</summary>
    public required long RowsInCopy { get; init; }

    /// <summary>The requested target.</summary>
    public required RecoveryTarget Target { get; init; }

    /// <summary>
    /// The commit time of the last transaction in the copy, in UTC; null if none was replayed.
    /// </summary>
    public DateTimeOffset? ReachedTime { get; init; }

    /// <summary>The backup set that the copy was restored from.</summary>
    public required string Set { get; init; }

    /// <summary>The database.</summary>
    public required string Database { get; init; }

    /// <summary>The node of the primary, which has the table now.</summary>
    public required string Node { get; init; }

    /// <summary>The node on which the copy was made.</summary>
    public required string CopyNode { get; init; }

    /// <summary>The duration, including making the copy.</summary>
    public required TimeSpan Elapsed { get; init; }
}
