namespace ZabbixDR;

/// <summary>The current state of a node.</summary>
[TypeData(nameof(Name), nameof(Site), nameof(Roles), nameof(Address), nameof(State))]
public sealed record DrNode
{
    /// <summary>The name in the topology.</summary>
    public required string Name { get; init; }

    /// <summary>The site in the topology; empty for a single server.</summary>
    public required string Site { get; init; }

    /// <summary>The roles in the topology.</summary>
    public required IReadOnlyList<NodeRole> Roles { get => field.Listed(); init; }

    /// <summary>The address in the topology.</summary>
    public required string Address { get; init; }

    /// <summary>Whether the node can be reached.</summary>
    public required NodeState State { get; init; }

    /// <summary>Why the node is not <see cref="NodeState.Reachable"/>; null if it is.</summary>
    public string? Reason { get; init; }

    /// <summary>The host name that the node reports; null if it was not reached.</summary>
    public string? HostName { get; init; }

    /// <summary>
    /// The name of the operating system, such as <c>Debian GNU/Linux 13 (trixie)</c>; null if the node was not reached.
    /// </summary>
    public string? OperatingSystem { get; init; }

    /// <summary>The time since the node started; null if it was not reached.</summary>
    public TimeSpan? Uptime { get; init; }

    /// <summary>The duration of the test.</summary>
    public required TimeSpan Elapsed { get; init; }
}
