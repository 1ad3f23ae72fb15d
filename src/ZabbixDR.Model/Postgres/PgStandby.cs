namespace ZabbixDR;

/// <summary>
/// A standby as the primary sees it, with its own report if it answers. This type also represents an unused replication
/// slot, because it keeps WAL too, and a node of the topology that does not replicate.
/// </summary>
[TypeData(nameof(Name), nameof(State), nameof(SyncState), nameof(FlushLagBytes))]
public sealed record PgStandby
{
    /// <summary>
    /// The name of the connection (application_name; Patroni uses the name of the member), or the name of the node or
    /// the slot.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>The node in the topology; null if there is none.</summary>
    public string? Node { get; init; }

    /// <summary>The primary.</summary>
    public required string Primary { get; init; }

    /// <summary>The timeline of the primary.</summary>
    public required int Timeline { get; init; }

    /// <summary>
    /// The address of the connection; null if the standby is not connected. The properties below are then null too.
    /// </summary>
    public string? Address { get; init; }

    /// <summary>The state of the WAL sender.</summary>
    public PgReplicationState? State { get; init; }

    /// <summary>Whether a commit waits for this standby.</summary>
    public PgSyncState? SyncState { get; init; }

    /// <summary>The LSN up to which the primary has sent.</summary>
    public PgLsn? SentLsn { get; init; }

    /// <summary>The LSN up to which the standby has written.</summary>
    public PgLsn? WriteLsn { get; init; }

    /// <summary>The LSN up to which the standby has WAL on disk.</summary>
    public PgLsn? FlushLsn { get; init; }

    /// <summary>The LSN up to which the standby has replayed.</summary>
    public PgLsn? ReplayLsn { get; init; }

    /// <summary>
    /// How far the disk of the standby is behind the primary, in bytes. This is lost if the primary is lost.
    /// </summary>
    public long? FlushLagBytes { get; init; }

    /// <summary>How far the replay of the standby is behind the primary, in bytes.</summary>
    public long? ReplayLagBytes { get; init; }

    /// <summary>The time until recent WAL was on the disk of the standby; null if it was idle since then.</summary>
    public TimeSpan? FlushLag { get; init; }

    /// <summary>The time until recent WAL was replayed on the standby; null if it was idle since then.</summary>
    public TimeSpan? ReplayLag { get; init; }

    /// <summary>The name of the replication slot; null if there is none.</summary>
    public string? Slot { get; init; }

    /// <summary>True if the slot is in use; null if there is none.</summary>
    public bool? SlotActive { get; init; }

    /// <summary>The WAL that the slot keeps on the primary, in bytes.</summary>
    public long? SlotRetainedBytes { get; init; }

    /// <summary>The report of the standby; null if it does not answer or does not receive WAL.</summary>
    public PgWalReceiver? Receiver { get; init; }

    /// <summary>Why there is no report or no connection; null if there are both.</summary>
    public string? Reason { get; init; }
}
