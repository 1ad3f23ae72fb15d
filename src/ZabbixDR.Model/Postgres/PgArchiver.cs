namespace ZabbixDR;

/// <summary>The WAL archiver of a PostgreSQL server: its view pg_stat_archiver and its settings.</summary>
[TypeData(
    nameof(Node), nameof(ArchiveMode), nameof(IsFailing), nameof(LastArchivedWal), nameof(LastArchivedTime),
    nameof(WaitingCount), SerializationDepth = 3)]
public sealed record PgArchiver
{
    /// <summary>The node that was asked.</summary>
    public required string Node { get; init; }

    /// <summary>
    /// True if the server is a standby. Its archiver does nothing unless the mode is
    /// <see cref="PgArchiveMode.Always"/>.
    /// </summary>
    public required bool IsInRecovery { get; init; }

    /// <summary>Whether the server archives WAL.</summary>
    public required PgArchiveMode ArchiveMode { get; init; }

    /// <summary>The command that archives a segment; null if there is none.</summary>
    public string? ArchiveCommand { get; init; }

    /// <summary>
    /// The library that archives instead of the command (PostgreSQL 15 and later); null if there is none.
    /// </summary>
    public string? ArchiveLibrary { get; init; }

    /// <summary>
    /// The time after which a segment is archived even if it is not full; null if only full segments are archived.
    /// </summary>
    public TimeSpan? ArchiveTimeout { get; init; }

    /// <summary>The number of files archived since <see cref="StatisticsSince"/>.</summary>
    public required long ArchivedCount { get; init; }

    /// <summary>The last archived file; null if there is none.</summary>
    public string? LastArchivedWal { get; init; }

    /// <summary>The time when it was archived.</summary>
    public DateTimeOffset? LastArchivedTime { get; init; }

    /// <summary>The number of failed attempts since <see cref="StatisticsSince"/>.</summary>
    public required long FailedCount { get; init; }

    /// <summary>
    /// The file of the last failed attempt. The value remains after archiving has recovered: compare the times.
    /// </summary>
    public string? LastFailedWal { get; init; }

    /// <summary>The time of the last failed attempt.</summary>
    public DateTimeOffset? LastFailedTime { get; init; }

    /// <summary>True if the last attempt failed: the last failure is later than the last success.</summary>
    public bool IsFailing => LastFailedTime is { } failed && !(LastArchivedTime > failed);

    /// <summary>The number of files that wait to be archived (*.ready).</summary>
    public long WaitingCount { get; init; }

    /// <summary>The size of the waiting WAL, in bytes.</summary>
    public long WaitingBytes { get; init; }

    /// <summary>How long the oldest of these files has waited; null if none is waiting.</summary>
    public TimeSpan? OldestWaiting { get; init; }

    /// <summary>
    /// pgBackRest's archive-push-queue-max on the node, in bytes. If more WAL is waiting, pgBackRest drops WAL. Null if
    /// it is not set, or if the login user cannot read pgbackrest.conf.
    /// </summary>
    public long? PushQueueMax { get; init; }

    /// <summary>The time of the last reset of the counts.</summary>
    public DateTimeOffset? StatisticsSince { get; init; }

    /// <summary>The time of this result, by the clock of the server.</summary>
    public required DateTimeOffset ObservedAt { get; init; }
}
