using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;

namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>A file without which a service of a node does not start.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Paths">The paths that it may have. One is enough.</param>
internal sealed record MainFile(string Node, IReadOnlyList<string> Paths)
{
    /// <summary>Its path in an archive; null if the archive does not have it.</summary>
    public string? In(ConfigurationManifest manifest) =>
        manifest.Find(Node) is { } node && new PathTree(node.Entries) is var tree
            ? Paths.Select(tree.PlaceOf).FirstOrDefault(path => tree[path] is not null)
            : null;
}
