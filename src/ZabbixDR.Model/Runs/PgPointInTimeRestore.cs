namespace ZabbixDR;

/// <summary>The run of a point-in-time recovery that has succeeded, with what it has recovered.</summary>
[TypeData(SerializationDepth = 3)]
public sealed record PgPointInTimeRestore : DrRun
{
    /// <summary>The requested target.</summary>
    public required RecoveryTarget Target { get; init; }

    /// <summary>Where PostgreSQL stopped, from its own log; empty for the end of the archive.</summary>
    public required string Stop { get; init; }

    /// <summary>
    /// The commit time of the last transaction in the recovered database, in UTC; null if none was replayed.
    /// </summary>
    public DateTimeOffset? ReachedTime { get; init; }

    /// <summary>The position of the last replayed WAL record; null if PostgreSQL did not report it.</summary>
    public PgLsn? ReachedLsn { get; init; }

    /// <summary>The recovered node. The other nodes follow it.</summary>
    public required string Node { get; init; }

    /// <summary>The backup set that was restored.</summary>
    public required string Set { get; init; }

    /// <summary>
    /// The timeline of the database. The recovery began a new one. On a cluster, Patroni began another one when it
    /// promoted the server.
    /// </summary>
    public required int Timeline { get; init; }

    /// <summary>Facts about the recovered database from before the service used it, by name.</summary>
    public required IReadOnlyDictionary<string, string> Checks { get; init => field = value.Listed(); }

    /// <summary>The full backup that was taken afterwards; null if it was skipped, and is still due.</summary>
    public required string? Backup { get; init; }

    /// <summary>The directory with the old data on <see cref="Node"/>; null if it was overwritten or lost.</summary>
    public required string? KeptData { get; init; }

    /// <summary>The history that was copied from the old data; null if none was, or if that failed.</summary>
    public ZabbixHistoryRestore? History { get; init; }

    /// <summary>Why the history could not be copied; null if that did not fail.</summary>
    public string? HistoryFailure { get; init; }
}
