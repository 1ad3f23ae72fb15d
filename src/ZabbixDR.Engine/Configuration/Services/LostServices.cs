using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration.Services;

/// <summary>The services that a node no longer has at a backup, and that its older archives have.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Archive">The path of the newest archive that has them; null if it is not in the directory.</param>
internal sealed record LostServices(string Node, IReadOnlyList<string> Units, string? Archive)
{
    /// <summary>What the manifest says about it.</summary>
    public string Finding => $"it has lost {string.Join(", ", Units)} (not enabled, or not configured). {Kept}";

    public string Warning => $"{Node} has lost {string.Join(", ", Units)} (not enabled, or not configured). {Kept}. "
        + (Archive is null ? "" : $"To restore the node: {Rebuild(Node)}. ")
        + $"If the removal was intended: {Accept([Node])}";

    private string Kept => Archive is null
        ? "The older archive is not in this directory"
        : $"The archive in use for this node is still {Path.GetFileName(Archive)}";

    public static CmdletCall Rebuild(string node) => new CmdletCall("Restore-DrSite").With("Node", node);

    public static CmdletCall Accept(IEnumerable<string> nodes) =>
        new CmdletCall("Backup-DrConfiguration").With("AcceptServiceRemoval", nodes);

    /// <summary>Compares the nodes of a new archive with the older archives in a directory.</summary>
    public static async Task<IReadOnlyList<LostServices>> FindAsync(
        ConfigurationArchives archives,
        string directory,
        IEnumerable<ManifestNode> nodes,
        CancellationToken cancellation)
    {
        var read = nodes.Where(node => node.Services is not null).ToList();
        var histories = read.ToDictionary(node => node.Name, _ => new ServiceHistory(archives.Topology));
        read.ForEach(node => histories[node.Name].BeginWith(node));
        await archives.FollowAsync(directory, histories, cancellation).ConfigureAwait(false);
        return
        [
            .. from node in read
               let history = histories[node.Name]
               let lost = history.LostOn(node.Services!)
               where lost.Archived.Count + lost.Unarchived.Count > 0
               let archive = lost.Archived.Count > 0 ? history.Archive : null
               select new LostServices(node.Name, [.. lost.Archived, .. lost.Unarchived], archive),
        ];
    }

    /// <summary>Records the loss in the new archive, which is then not complete.</summary>
    public ManifestNode AddTo(ManifestNode node) => node.Name != Node
        ? node
        : node with { Errors = [.. node.Errors, Finding], Services = node.Services! with { Lost = Units } };
}
