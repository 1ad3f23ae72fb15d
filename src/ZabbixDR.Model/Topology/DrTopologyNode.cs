namespace ZabbixDR;

/// <summary>A node in the topology file.</summary>
/// <param name="Name">The name of the node, and of its Patroni member or else of its etcd member.</param>
/// <param name="Site">The site of the node.</param>
/// <param name="Address">
/// The IP address, the host name, or a Host in ssh_config(5); <c>local</c> for the management host.
/// </param>
/// <param name="SshPort">The SSH port; null for the port in ssh_config(5), or 22.</param>
/// <param name="Roles">The roles of the node.</param>
[TypeData(nameof(Name), nameof(Site), nameof(Address), nameof(Roles))]
public sealed record DrTopologyNode(
    string Name, string Site, string Address, int? SshPort, IReadOnlyList<NodeRole> Roles)
{
    /// <summary>What runs on the node.</summary>
    public IReadOnlyList<NodeRole> Roles { get => field.Listed(); init; } = Roles;

    /// <summary>
    /// The machine-id(5) of the node: 32 hexadecimal digits. Commands change nothing on a machine with another id. Null
    /// if only the host key identifies the machine.
    /// </summary>
    public string? MachineId { get; init; }

    /// <summary>True if the node is the management host. Commands then need no SSH.</summary>
    public bool IsLocal => Address == "local";

    /// <inheritdoc/>
    public override string ToString() => Name;
}
