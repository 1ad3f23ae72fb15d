namespace ZabbixDR;

/// <summary>A node and its service, in <see cref="DrStatus"/>.</summary>
[TypeData(nameof(Name), nameof(Site), nameof(State), nameof(Service))]
public sealed record DrNodeStatus
{
    /// <summary>The name in the topology.</summary>
    public required string Name { get; init; }

    /// <summary>The site in the topology; empty for a single server.</summary>
    public required string Site { get; init; }

    /// <summary>The address in the topology.</summary>
    public required string Address { get; init; }

    /// <summary>The roles in the topology.</summary>
    public required IReadOnlyList<NodeRole> Roles { get => field.Listed(); init; }

    /// <summary>Whether the login over SSH works.</summary>
    public required NodeState State { get; init; }

    /// <summary>True if the node answered in any way: over SSH, or one of its services did.</summary>
    public required bool IsAnswering { get; init; }

    /// <summary>
    /// What the services of the node do, such as <c>primary, timeline 3</c>; null if it is not known.
    /// </summary>
    public string? Service { get; init; }

    /// <summary>
    /// True if PostgreSQL on the node accepts writes; null if it did not answer, or if the node has no PostgreSQL.
    /// </summary>
    public bool? AcceptsWrites { get; init; }

    /// <summary>Why the node is not <see cref="NodeState.Reachable"/>; null if it is.</summary>
    public string? Reason { get; init; }

    /// <summary>The time since the node started; null if it was not reached.</summary>
    public TimeSpan? Uptime { get; init; }

    /// <inheritdoc/>
    public override string ToString() => Name;
}
