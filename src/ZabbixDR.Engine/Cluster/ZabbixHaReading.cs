namespace ZabbixDR.Engine.Cluster;

/// <summary>Zabbix's HA nodes, and whether they are current.</summary>
/// <param name="Nodes">The nodes, by name.</param>
/// <param name="Caveat">
/// Why they may be out of date: there was no primary to read them from. Null where they are current.
/// </param>
public sealed record ZabbixHaReading(IReadOnlyList<ZabbixHaNode> Nodes, string? Caveat)
{
    /// <summary>The error for a name that no node has.</summary>
    /// <error>Zabbix's HA cluster has no node with this name.</error>
    public DrException ZabbixHaNodeUnknown(string name) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the node {name} of Zabbix's cluster",
        "table ha_node has no node with that name",
        $"It has: {string.Join(", ", Nodes.Select(node => node.Name))}.");
}
