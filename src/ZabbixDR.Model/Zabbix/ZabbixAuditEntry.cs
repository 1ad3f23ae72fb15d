namespace ZabbixDR;

/// <summary>An entry of Zabbix's audit log.</summary>
[TypeData(nameof(Time), nameof(User), nameof(Action), nameof(Resource), nameof(Name), SerializationDepth = 3)]
public sealed record ZabbixAuditEntry
{
    /// <summary>The time of the action in whole seconds, by the clock of the frontend or the Zabbix server.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The name of the Zabbix user; System for the Zabbix server.</summary>
    public required string User { get; init; }

    /// <summary>The user's IP address; empty for the Zabbix server.</summary>
    public required string Address { get; init; }

    /// <summary>The action.</summary>
    public required ZabbixAuditAction Action { get; init; }

    /// <summary>The type of the resource.</summary>
    public required ZabbixAuditResource Resource { get; init; }

    /// <summary>The id of the resource, such as a hostid; null if it has no number.</summary>
    public long? ResourceId { get; init; }

    /// <summary>The name of the resource. A deleted host or template has its technical name.</summary>
    public required string Name { get; init; }

    /// <summary>The id that all entries of one request have in common.</summary>
    public required string RecordSet { get; init; }

    /// <summary>
    /// The number of the transaction that wrote the entry; null in a compressed chunk, which does not keep it. For a
    /// deletion by low-level discovery, which is logged later, that of the deletion.
    /// </summary>
    public uint? Xid { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{Action} {Resource} {Name}".TrimEnd();
}
