using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Configuration;

/// <summary>A path or pattern that the user named.</summary>
/// <param name="Name">The path or pattern, without a slash at its end.</param>
/// <param name="Selects">Whether it selects a path.</param>
public sealed record NamedPath(string Name, Func<string, bool> Selects)
{
    /// <summary>
    /// Finds out whether a node's archive lacks it. It is no failure if only other nodes have ever had it.
    /// </summary>
    /// <param name="own">The archives of the deployment.</param>
    /// <param name="archives">The archives from which the nodes are restored.</param>
    /// <returns>The failure; null if the path can be restored wherever it was.</returns>
    /// <exception cref="DrException">Those of <see cref="ArchiveReader"/>.</exception>
    internal async Task<DrException?> ExplainAsync(
        ConfigurationArchives own, IReadOnlyList<ArchiveOfNodes> archives, CancellationToken cancellation)
    {
        var (archived, without) = (new List<string>(), new List<INode>());
        foreach (var archive in archives)
        {
            var manifest = await own.ReadManifestAsync(archive.Path, cancellation).ConfigureAwait(false);
            archived.AddRange(archive.Nodes.SelectMany(node => PathsIn(manifest, node)));
            without.AddRange(archive.Nodes.Where(node => !Has(manifest, node)));
        }

        if (without.Count == 0)
        {
            return null;
        }

        var meant = archived.Find(IsTypedLike);
        var hint = meant is null ? "" : $" Did you mean {meant}?";
        var isElsewhere = without.Count < archives.Sum(archive => archive.Nodes.Count);
        if (!isElsewhere && !without.Exists(node => RestorablePaths.Covers(own.Topology, node)(Name)))
        {
            return ConfigurationPathNotCovered(hint);
        }

        // Each archive is beside the others.
        var directory = Path.GetDirectoryName(archives[0].Path)!;
        await foreach (var (file, manifest, _) in own.ReadAllAsync(directory, cancellation).ConfigureAwait(false))
        {
            if (manifest is not null && without.Find(node => Has(manifest, node)) is { } node)
            {
                var used = archives.First(archive => archive.Nodes.Contains(node));
                return ConfigurationPathNotArchived(
                    node.Name, [used], $"Another archive has it. Use -Node {node.Name} -ArchivePath {file.FullName}");
            }
        }

        return isElsewhere
            ? null
            : ConfigurationPathNotArchived(null, archives, $"No other archive there has it.{hint}");
    }

    /// <summary>Whether it selects a path of an archive, which has each file at its place behind the links.</summary>
    internal Func<string, bool> In(ManifestNode? node)
    {
        var wildcard = Name.AsSpan().IndexOfAny('*', '?', '[');
        var named = wildcard < 0 ? Name : AsOwner.FolderOf(Name[..wildcard]);
        var real = new PathTree(node?.AllEntries() ?? []).Resolve(named);
        return path => Selects(path) || (UnixPath.IsIn(path, real) && Selects(named + path[real.Length..]));
    }

    private bool Has(ConfigurationManifest manifest, INode node) =>
        PathsIn(manifest, node).Any(In(manifest.Find(node.Name)));

    private static IEnumerable<string> PathsIn(ConfigurationManifest manifest, INode node) =>
        (manifest.Find(node.Name)?.AllEntries() ?? []).Select(entry => entry.Path);

    // Up to two letters are wrong, missing or too many.
    private bool IsTypedLike(string path)
    {
        static int Common(IEnumerable<char> one, IEnumerable<char> other) =>
            one.Zip(other).TakeWhile(pair => pair.First == pair.Second).Count();
        var common = Common(path, Name) + Common(path.Reverse(), Name.Reverse());
        return common >= Math.Max(path.Length, Name.Length) - 2;
    }

    /// <error>The path is not among those that the module backs up and restores.</error>
    private DrException ConfigurationPathNotCovered(string hint) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for {Name} in the configuration archive",
        "Backup-DrConfiguration does not read this path on these nodes",
        $"Get-DrConfigurationPath lists what it reads, and configuration.include adds to it.{hint}");

    /// <error>The configuration archive does not contain the path.</error>
    private DrException ConfigurationPathNotArchived(
        string? node, IReadOnlyList<ArchiveOfNodes> archives, string remedy) => DrException.Of(
            DrErrorKind.NotFound,
            node,
            $"Looking for {Name} in {string.Join(", ", archives.Select(archive => archive.Path))}",
            "it is not there",
            remedy);
}
