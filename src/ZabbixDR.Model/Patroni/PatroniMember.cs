namespace ZabbixDR;

/// <summary>
/// A member of a Patroni cluster, with its state in the DCS and, if it answers, its own report. A node of the topology
/// that the DCS does not know is also a member here. Its role is <see cref="PatroniRole.Unknown"/> or what it reports.
/// </summary>
[TypeData(nameof(Name), nameof(Site), nameof(Role), nameof(State), nameof(Timeline))]
public sealed record PatroniMember
{
    /// <summary>The name of the member.</summary>
    public required string Name { get; init; }

    /// <summary>The site of the node with this name or address in the topology; null if there is none.</summary>
    public string? Site { get; init; }

    /// <summary>The address of its PostgreSQL, from the DCS.</summary>
    public string? Host { get; init; }

    /// <summary>The port of its PostgreSQL, from the DCS.</summary>
    public int? Port { get; init; }

    /// <summary>The role, from the DCS.</summary>
    public required PatroniRole Role { get; init; }

    /// <summary>
    /// The state of PostgreSQL, as the member reports it. If it does not answer, the state in the DCS, which can be as
    /// old as the ttl.
    /// </summary>
    public required PatroniState State { get; init; }

    /// <summary>
    /// True if the member reports that it is a primary. Do not overlook one that is not the leader in the DCS.
    /// </summary>
    public bool IsPrimary { get; init; }

    /// <summary>The timeline; null if it is not known.</summary>
    public int? Timeline { get; init; }

    /// <summary>
    /// How far the member is behind the leader, in bytes, from the DCS; null for the leader, and if it is not known.
    /// </summary>
    public long? LagBytes { get; init; }

    /// <summary>
    /// The LSN up to which the member has written, or a standby has received, as it reports.
    /// </summary>
    public PgLsn? Lsn { get; init; }

    /// <summary>The LSN up to which a standby has replayed, as it reports.</summary>
    public PgLsn? ReplayedLsn { get; init; }

    /// <summary>True if a changed setting requires a restart of PostgreSQL.</summary>
    public bool PendingRestart { get; init; }

    /// <summary>The tags, such as nofailover.</summary>
    public IReadOnlyDictionary<string, string> Tags { get; init => field = value.Listed(); } =
        new ValueDictionary<string>();

    /// <summary>True if its tags forbid its promotion: nofailover, or a failover_priority below 1.</summary>
    public bool NoFailover { get; init; }

    /// <summary>True if its tags prevent it from becoming synchronous: nosync, or a sync_priority below 1.</summary>
    public bool NoSync { get; init; }

    /// <summary>Its tag failover_priority. Of members with the same WAL, the highest one is promoted.</summary>
    public long FailoverPriority { get; init; } = 1;

    /// <summary>True if it requires a watchdog, and cannot use it.</summary>
    public bool IsWatchdogFailed { get; init; }

    /// <summary>The last time that the member reached the DCS, by its own clock; null if it does not answer.</summary>
    public DateTimeOffset? DcsLastSeen { get; init; }

    /// <summary>The version of PostgreSQL as a number, such as 170002; null if the member does not answer.</summary>
    public int? ServerVersion { get; init; }

    /// <summary>The version of Patroni; null if the member does not answer.</summary>
    public string? PatroniVersion { get; init; }

    /// <summary>The system identifier of the database; null if the member does not answer.</summary>
    public string? SystemIdentifier { get; init; }

    /// <summary>True if Patroni on the member answered.</summary>
    public required bool IsAnswering { get; init; }

    /// <summary>
    /// Why the member did not answer, or why it is listed although the DCS does not know it; otherwise null.
    /// </summary>
    public string? Reason { get; init; }

    /// <inheritdoc/>
    public override string ToString() => Name;
}
