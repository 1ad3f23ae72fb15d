using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;

namespace ZabbixDR.Engine.Configuration;

/// <summary>A node, and what to read on it.</summary>
/// <param name="User">The user that reads; null for the login user.</param>
/// <param name="Paths">The paths to back up.</param>
/// <param name="Excluded">The paths to leave out.</param>
internal sealed record ConfigurationSource(
    INode Node, string? User, IReadOnlyList<ConfigurationPath> Paths, IReadOnlyList<string> Excluded)
{
    /// <summary>The same with the paths that the node's files name.</summary>
    public ConfigurationSource With(NodeReferences? references) => this with
    {
        Paths = [.. Paths, .. (references?.Paths ?? []).Where(path => NodeReferences.Permits(path.Path))],
    };

    /// <summary>What a backup reads on a node.</summary>
    public static ConfigurationSource Of(INode node, DrTopology topology, bool includeHostKeys) => new(
        node,
        node.Definition == ConfigurationPaths.ThisMachine ? null : "root",
        ConfigurationPaths.For(node.Definition, topology, includeHostKeys),
        ConfigurationPaths.Excluded(node.Definition, topology));

    /// <summary>How to archive the host's other files; null to leave them out.</summary>
    public OtherFileBackup? Others { get; init; }

    /// <summary>Asks a server with TimescaleDB for the libraries that its data needs.</summary>
    public Func<INode, CancellationToken, Task<IReadOnlyList<string>>>? FindLibraries { get; init; }

    /// <summary>The commands in Zabbix's database. They are read once for all nodes, while the search begins.</summary>
    public Task<DatabaseCommands>? Commands { get; init; }
}
