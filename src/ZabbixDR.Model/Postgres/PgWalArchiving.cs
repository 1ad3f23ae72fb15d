namespace ZabbixDR;

/// <summary>The result of Enable-PgWalArchiving, with the evidence that archiving works.</summary>
[TypeData(SerializationDepth = 3)]
public sealed record PgWalArchiving
{
    /// <summary>The name of the Patroni cluster, or of a single server's node.</summary>
    public required string Scope { get; init; }

    /// <summary>The stanza that receives the WAL.</summary>
    public required string Stanza { get; init; }

    /// <summary>The primary at the end of the command.</summary>
    public required string Leader { get; init; }

    /// <summary>The changes to Patroni's dynamic configuration, or those of ALTER SYSTEM; empty for none.</summary>
    public IReadOnlyList<string> Changes { get => field.Listed(); init; } = [];

    /// <summary>The nodes on which PostgreSQL was restarted.</summary>
    public IReadOnlyList<string> Restarted { get => field.Listed(); init; } = [];

    /// <summary>The nodes on which a restart of PostgreSQL is still pending.</summary>
    public IReadOnlyList<string> PendingRestart { get => field.Listed(); init; } = [];

    /// <summary>
    /// The last WAL segment that the primary archived. If something was changed, a segment was closed for a test, and
    /// arrived in every repository. Null if there is none, because a restart is pending.
    /// </summary>
    public string? ArchivedWal { get; init; }

    /// <summary>The time when this segment was archived, by the clock of the primary.</summary>
    public DateTimeOffset? ArchivedAt { get; init; }
}
