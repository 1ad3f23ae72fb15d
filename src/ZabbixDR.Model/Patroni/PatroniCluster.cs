namespace ZabbixDR;

/// <summary>The current state of a Patroni cluster.</summary>
[TypeData(SerializationDepth = 3)]
public sealed record PatroniCluster
{
    /// <summary>The name of the cluster in the DCS.</summary>
    public required string Scope { get; init; }

    /// <summary>The member with the leader lock; null if there is none, or if no member could read the DCS.</summary>
    public string? Leader { get; init; }

    /// <summary>The timeline of the leader.</summary>
    public int? Timeline { get; init; }

    /// <summary>
    /// The system identifier of the database, from the leader or else from any member; null if none answers.
    /// </summary>
    public string? SystemIdentifier { get; init; }

    /// <summary>The members.</summary>
    public required IReadOnlyList<PatroniMember> Members { get => field.Listed(); init; }

    /// <summary>True in maintenance mode: no automatic failover.</summary>
    public required bool Paused { get; init; }

    /// <summary>Whether a commit waits for a standby; null if no member returned the dynamic configuration.</summary>
    public PatroniSynchronousMode? SynchronousMode { get; init; }

    /// <summary>
    /// True if no commit is accepted while there is no synchronous standby; null if no member returned the dynamic
    /// configuration.
    /// </summary>
    public bool? SynchronousModeStrict { get; init; }

    /// <summary>The members that can be promoted without losing data.</summary>
    public IReadOnlyList<string> SyncStandbys { get => field.Listed(); init; } = [];

    /// <summary>
    /// True if the primary may continue without the DCS while it reaches all members; null if no member returned the
    /// dynamic configuration.
    /// </summary>
    public bool? FailsafeMode { get; init; }

    /// <summary>True if a member is running in failsafe mode now.</summary>
    public bool FailsafeActive { get; init; }

    /// <summary>
    /// The time after which the leader lock expires if it is not renewed; null if no member returned the dynamic
    /// configuration.
    /// </summary>
    public TimeSpan? Ttl { get; init; }

    /// <summary>
    /// The interval between two checks of the DCS by a member; null if no member returned the dynamic configuration.
    /// </summary>
    public TimeSpan? LoopWait { get; init; }

    /// <summary>
    /// The maximum time to retry an operation on the DCS or PostgreSQL; null if no member returned the dynamic
    /// configuration.
    /// </summary>
    public TimeSpan? RetryTimeout { get; init; }

    /// <summary>
    /// The maximum lag, in bytes, of an asynchronous standby that may be promoted; null if no member returned the
    /// dynamic configuration.
    /// </summary>
    public long? MaximumLagOnFailover { get; init; }

    /// <summary>
    /// True if no member on an older timeline is promoted; null if no member returned the dynamic configuration.
    /// </summary>
    public bool? CheckTimeline { get; init; }

    /// <summary>
    /// True if the cluster follows another one, and has no primary; null if no member returned the dynamic
    /// configuration.
    /// </summary>
    public bool? IsStandbyCluster { get; init; }

    /// <summary>The member whose view of the DCS this is; null if none could read it.</summary>
    public string? AnsweredBy { get; init; }

    /// <summary>Why no member could read the DCS; null if one could.</summary>
    public string? Reason { get; init; }

    /// <summary>The time of this result, by the clock of the management host.</summary>
    public required DateTimeOffset ObservedAt { get; init; }

    /// <inheritdoc/>
    public override string ToString() => Scope;
}
