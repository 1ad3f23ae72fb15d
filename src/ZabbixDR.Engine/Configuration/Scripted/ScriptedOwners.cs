namespace ZabbixDR.Engine.Configuration.Scripted;

/// <summary>Finds the node to which a part of a script's archive belongs. The archive does not say it.</summary>
internal static partial class ScriptedOwners
{
    private static readonly (string Path, NodeRole Role)[] s_roles =
    [
        ("/etc/patroni/", NodeRole.Postgres),
        ("/etc/etcd/", NodeRole.Etcd),
        ("/etc/zabbix/zabbix_server", NodeRole.ZabbixServer),
        ("/etc/zabbix/zabbix_proxy", NodeRole.Proxy),
        ("/etc/zabbix/web/", NodeRole.Frontend),
    ];

    /// <summary>The nodes: one if it is known, else all that have the role of the files.</summary>
    /// <param name="part">The files of the part.</param>
    /// <param name="place">The node that has the archive, or else the name of its folder.</param>
    public static IReadOnlyList<DrTopologyNode> Of(
        IGrouping<string, ScriptedFile> part, string? place, DrTopology topology)
    {
        var roles = s_roles.Where(one => part.Any(file => file.Path.StartsWith(one.Path, StringComparison.Ordinal)))
            .Select(one => one.Role).ToList();
        var nodes = topology.Nodes.Where(node => roles.Count == 0 || node.Roles.Any(roles.Contains)).ToList();
        var own = part.SelectMany(file => OwnName().Matches(Encoding.UTF8.GetString(file.Content)))
            .Select(match => match.Groups["name"].Value).ToList();
        List<DrTopologyNode>[] clues =
        [
            nodes.FindAll(node => part.Key.Split('/').Contains(node.Name)),
            nodes.FindAll(node => own.Contains(node.Name) || own.Contains(node.Address)),
            nodes.FindAll(node => node.Name == place),
        ];
        return Array.Find(clues, found => found.Count == 1) ?? nodes;
    }

    // The settings in which Patroni, etcd and Zabbix have the name or the address of their own host.
    [GeneratedRegex(
        @"^(name|ETCD_NAME|HANodeName|NodeAddress|Hostname| +connect_address|initial-advertise-peer-urls"
        + """|ETCD_INITIAL_ADVERTISE_PEER_URLS) *[:=] *['"]?(https?://)?(?<name>[\w.-]+)""",
        RegexOptions.Multiline)]
    private static partial Regex OwnName();
}
