namespace ZabbixDR;

/// <summary>A Zabbix proxy, from the database.</summary>
[TypeData(nameof(Name), nameof(LastAccess), nameof(Age), SerializationDepth = 2)]
public sealed record ZabbixProxy
{
    /// <summary>The name in Zabbix.</summary>
    public required string Name { get; init; }

    /// <summary>The time of its last contact with the Zabbix server; null if there was none.</summary>
    public required DateTimeOffset? LastAccess { get; init; }

    /// <summary>The time since then, by the clock of the database.</summary>
    public required TimeSpan? Age { get; init; }

    /// <inheritdoc/>
    public override string ToString() => Name;
}
