namespace ZabbixDR;

/// <summary>A standby's own report about its stream: its view pg_stat_wal_receiver.</summary>
public sealed record PgWalReceiver
{
    /// <summary>The status, such as streaming, waiting or restarting.</summary>
    public required string Status { get; init; }

    /// <summary>The timeline of the received WAL.</summary>
    public int? Timeline { get; init; }

    /// <summary>The last LSN that the sender reported.</summary>
    public PgLsn? LatestEndLsn { get; init; }

    /// <summary>The time of the last message from the sender.</summary>
    public DateTimeOffset? LastMessageAt { get; init; }

    /// <summary>The host of the sender.</summary>
    public string? SenderHost { get; init; }

    /// <summary>The name of the replication slot.</summary>
    public string? SlotName { get; init; }

    /// <inheritdoc/>
    public override string ToString() => SenderHost is null ? Status : $"{Status} from {SenderHost}";
}
