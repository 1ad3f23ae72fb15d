namespace ZabbixDR;

/// <summary>The result of a switchover.</summary>
public sealed record PatroniSwitchover
{
    /// <summary>The name of the cluster.</summary>
    public required string Scope { get; init; }

    /// <summary>The former leader.</summary>
    public required string OldLeader { get; init; }

    /// <summary>The new leader, confirmed by PostgreSQL.</summary>
    public required string NewLeader { get; init; }

    /// <summary>The timeline of the old leader.</summary>
    public required int TimelineBefore { get; init; }

    /// <summary>The timeline of the new leader.</summary>
    public required int TimelineAfter { get; init; }

    /// <summary>
    /// The maximum time without a server that accepted writes: from the last query that found the old one to the first
    /// that found the new one.
    /// </summary>
    public required TimeSpan Outage { get; init; }

    /// <summary>The time until the old leader streamed from the new one.</summary>
    public required TimeSpan Elapsed { get; init; }

    /// <summary>The time of the request, by the clock of the management host.</summary>
    public required DateTimeOffset StartedAt { get; init; }
}
