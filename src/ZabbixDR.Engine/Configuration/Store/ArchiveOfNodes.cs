namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>An archive, and the nodes whose files are taken from it.</summary>
/// <param name="Path">The path of the archive.</param>
/// <param name="Notice">What the user should know about the choice; null for the newest archive.</param>
public sealed record ArchiveOfNodes(string Path, IReadOnlyList<INode> Nodes, string? Notice = null)
{
    /// <summary>The path of the archive for each node.</summary>
    public static IReadOnlyDictionary<string, string> ByNode(IEnumerable<ArchiveOfNodes> archives) =>
        archives.SelectMany(archive => archive.Nodes, (archive, node) => (node.Name, archive.Path))
            .ToDictionary(one => one.Name, one => one.Path, StringComparer.Ordinal);
}
