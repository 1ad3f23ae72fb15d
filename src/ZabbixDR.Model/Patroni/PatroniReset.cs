namespace ZabbixDR;

/// <summary>A replica that was rebuilt.</summary>
[TypeData(nameof(Member), nameof(Method), nameof(State), SerializationDepth = 3)]
public sealed record PatroniReset
{
    /// <summary>The member.</summary>
    public required string Member { get; init; }

    /// <summary>
    /// The method in patroni.yml that was used; null if the command did not wait for the end, or if Patroni's log does
    /// not show it.
    /// </summary>
    public string? Method { get; init; }

    /// <summary>The current state of PostgreSQL.</summary>
    public required PatroniState State { get; init; }

    /// <summary>
    /// The time when PostgreSQL started, as the server reports it; null if the command did not wait for completion.
    /// </summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>The duration. With -Wait: until the replica streamed.</summary>
    public required TimeSpan Elapsed { get; init; }
}
