namespace ZabbixDR;

/// <summary>A node of the Zabbix high-availability cluster, from the table ha_node.</summary>
[TypeData(nameof(Name), nameof(Status), nameof(LastAccess), SerializationDepth = 3)]
public sealed record ZabbixHaNode
{
    /// <summary>The HANodeName; empty for a server that runs alone.</summary>
    public required string Name { get; init; }

    /// <summary>The address for frontends.</summary>
    public required string Address { get; init; }

    /// <summary>The port for frontends.</summary>
    public required int Port { get; init; }

    /// <summary>
    /// The status that this node or the active node wrote last. A dead active node stays Active until another one takes
    /// over: see <see cref="Age"/>.
    /// </summary>
    public required ZabbixHaStatus Status { get; init; }

    /// <summary>The time of the last report, by the clock of the database.</summary>
    public required DateTimeOffset LastAccess { get; init; }

    /// <summary>
    /// The time since the last report, by the same clock. A running node reports every 5 seconds. Negative if the
    /// report is dated in the future.
    /// </summary>
    public required TimeSpan Age { get; init; }

    /// <summary>
    /// The time without a report after which a standby replaces the active node; null if the database role cannot read
    /// it.
    /// </summary>
    public required TimeSpan? FailoverDelay { get; init; }

    /// <summary>The node whose PostgreSQL was read.</summary>
    public required string ReadFrom { get; init; }

    /// <inheritdoc/>
    public override string ToString() => Name;
}
