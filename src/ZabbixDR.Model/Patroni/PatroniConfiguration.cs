namespace ZabbixDR;

/// <summary>
/// Patroni's dynamic configuration for the whole cluster, and the settings that are pending a restart.
/// </summary>
[TypeData(SerializationDepth = 3)]
public sealed record PatroniConfiguration
{
    /// <summary>The name of the cluster in the DCS.</summary>
    public required string Scope { get; init; }

    /// <summary>
    /// The time after which the leader lock expires if it is not renewed. Patroni's default if it is not set.
    /// </summary>
    public required TimeSpan Ttl { get; init; }

    /// <summary>The interval between two checks of the DCS by a member. Patroni's default if it is not set.</summary>
    public required TimeSpan LoopWait { get; init; }

    /// <summary>
    /// The maximum time to retry an operation on the DCS or PostgreSQL. Patroni's default if it is not set.
    /// </summary>
    public required TimeSpan RetryTimeout { get; init; }

    /// <summary>
    /// The maximum lag, in bytes, of an asynchronous standby that may be promoted. Patroni's default if it is not set.
    /// </summary>
    public required long MaximumLagOnFailover { get; init; }

    /// <summary>Whether a commit waits for a standby.</summary>
    public required PatroniSynchronousMode SynchronousMode { get; init; }

    /// <summary>True if no commit is accepted while there is no synchronous standby.</summary>
    public required bool SynchronousModeStrict { get; init; }

    /// <summary>The number of synchronous standbys.</summary>
    public required int SynchronousNodeCount { get; init; }

    /// <summary>True if the primary may continue without the DCS while it reaches all members.</summary>
    public required bool FailsafeMode { get; init; }

    /// <summary>True in maintenance mode: no automatic failover.</summary>
    public required bool Paused { get; init; }

    /// <summary>True if a former primary is rewound and not rebuilt; null if it is not set.</summary>
    public bool? UsePgRewind { get; init; }

    /// <summary>True if standbys have replication slots.</summary>
    public required bool UseSlots { get; init; }

    /// <summary>The PostgreSQL parameters in this configuration, by name, with the values for PostgreSQL.</summary>
    public required IReadOnlyDictionary<string, string> Parameters { get; init => field = value.Listed(); }

    /// <summary>The recovery settings in this configuration, such as restore_command.</summary>
    public required IReadOnlyDictionary<string, string> RecoveryConf { get; init => field = value.Listed(); }

    /// <summary>The lines of pg_hba.conf, if this configuration has them.</summary>
    public IReadOnlyList<string> PgHba { get => field.Listed(); init; } = [];

    /// <summary>All other settings, by key: strings, numbers, booleans, lists and mappings.</summary>
    public required IReadOnlyDictionary<string, object?> Other { get; init => field = value.Listed(); }

    /// <summary>The members on which a changed setting requires a restart of PostgreSQL.</summary>
    public IReadOnlyList<PatroniPendingRestart> Pending { get => field.Listed(); init; } = [];

    /// <summary>The member whose view of the DCS this is.</summary>
    public required string AnsweredBy { get; init; }

    /// <summary>The whole configuration as it is in the DCS.</summary>
    public required string Json { get; init; }
}
