using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>A main file of a service that a node no longer has, and an archive has.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Path">The path of the file.</param>
/// <param name="Archive">The path of the newest archive that has it.</param>
internal sealed record LostFile(string Node, string Path, string Archive)
{
    /// <summary>What the manifest says about it.</summary>
    public string Finding => $"{Path} was lost. {System.IO.Path.GetFileName(Archive)} has it";

    /// <summary>What the user should know and do, once for all nodes that have lost the same file.</summary>
    public static IEnumerable<string> Warnings(IEnumerable<LostFile> lost) =>
        from file in lost
        group file.Node by (file.Path, file.Archive) into same
        let nodes = string.Join(", ", same)
        select $"{nodes} no longer {(same.Count() == 1 ? "has" : "have")} {same.Key.Path}. "
            + "If it is not needed, add it to configuration.exclude. "
            + $"To restore it: Restore-DrConfiguration {nodes} -Path {same.Key.Path} -ArchivePath {same.Key.Archive}";

    /// <summary>Compares the nodes with all older archives.</summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="directory">The directory of the older archives.</param>
    /// <param name="manifest">What the new archive will have.</param>
    public static async Task<IReadOnlyList<LostFile>> FindAsync(
        ConfigurationArchives archives,
        string directory,
        ConfigurationManifest manifest,
        CancellationToken cancellation)
    {
        var lost = new List<LostFile>();
        var missing = archives.Topology.Nodes.Where(node => manifest.Find(node.Name) is not null)
            .SelectMany(node => ConfigurationPaths.MainFiles(node, archives.Topology))
            .Where(file => file.In(manifest) is null).ToList();
        await foreach (var (file, older, _) in archives.ReadAllAsync(directory, cancellation).ConfigureAwait(false))
        {
            var found = missing.FindAll(one => older is not null && one.In(older) is not null);
            lost.AddRange(found.Select(one => new LostFile(one.Node, one.In(older!)!, file.FullName)).Distinct());
            missing.RemoveAll(found.Contains);
            if (missing.Count == 0)
            {
                break;
            }
        }

        return lost;
    }
}
