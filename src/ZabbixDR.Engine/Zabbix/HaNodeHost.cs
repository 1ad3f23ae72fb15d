namespace ZabbixDR.Engine.Zabbix;

/// <summary>Relates Zabbix's HA nodes to the nodes of the topology.</summary>
internal static class HaNodeHost
{
    /// <summary>Whether a server runs on a node. HANodeName is free text, and a node's name is not.</summary>
    public static bool RunsOn(this ZabbixHaNode server, string node, string address) =>
        server.Address == address || SafeName.From(server.Name) == node;
}
