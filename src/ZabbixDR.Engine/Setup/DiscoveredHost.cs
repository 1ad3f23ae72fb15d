namespace ZabbixDR.Engine.Setup;

/// <summary>A host in one of its roles.</summary>
/// <param name="Name">The name of its member, HA node or proxy.</param>
/// <param name="Address">Its address for SSH.</param>
/// <param name="Role">The role; null for a load balancer, which has none.</param>
internal sealed record DiscoveredHost(string Name, string Address, NodeRole? Role)
{
    /// <summary>Its SSH port; null for the default.</summary>
    public int? SshPort { get; init; }

    /// <summary>Its IP address, where that is known.</summary>
    public string Ip { get; init; } = Address;

    /// <summary>The virtual address of the database that its Zabbix server uses; null if it uses none.</summary>
    public DatabaseAddress? Database { get; init; }
}
