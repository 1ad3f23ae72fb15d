namespace ZabbixDR;

/// <summary>The result of a request to restart PostgreSQL on a member.</summary>
[TypeData(nameof(Member), nameof(Restarted), nameof(State), SerializationDepth = 3)]
public sealed record PatroniRestart
{
    /// <summary>The member.</summary>
    public required string Member { get; init; }

    /// <summary>False if no restart was pending and -Pending was given.</summary>
    public required bool Restarted { get; init; }

    /// <summary>The current role.</summary>
    public required PatroniRole Role { get; init; }

    /// <summary>The current state of PostgreSQL.</summary>
    public required PatroniState State { get; init; }

    /// <summary>The time when PostgreSQL started, as the server reports it.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>True if a restart is still pending.</summary>
    public required bool PendingRestart { get; init; }

    /// <summary>The time until PostgreSQL was running again.</summary>
    public required TimeSpan Elapsed { get; init; }
}
