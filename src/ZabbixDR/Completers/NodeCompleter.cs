using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Completers;

/// <summary>Completes the names of the nodes in the topology.</summary>
public class NodeCompleter : NameCompleter
{
    /// <summary>The role that the nodes must have. Default: any role.</summary>
    protected virtual NodeRole? Role => null;

    /// <inheritdoc/>
    protected sealed override IEnumerable<(string Name, string Tip)> Choices(DrTopology? topology) =>
        from node in topology?.Nodes ?? []
        where Role is not { } role || node.Roles.Contains(role)
        let site = topology!.Layout().HasSites ? $"site {node.Site}, " : ""
        select (node.Name, $"{node.Name}: {site}{node.Address}");
}
