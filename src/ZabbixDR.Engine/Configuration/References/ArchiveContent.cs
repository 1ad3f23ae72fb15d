using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>
/// What tar reads on a node. No path leads through an archived link: it could not be unpacked safely.
/// </summary>
/// <param name="Roots">The paths with all that is below them. None is below another one.</param>
/// <param name="Asked">The paths that a comparison reads later. They may have wildcards.</param>
internal sealed record ArchiveContent(IReadOnlyList<string> Roots, IReadOnlyList<string> Asked)
{
    /// <summary>Null if the search has failed.</summary>
    public NodeReferences? References { get; init; }

    /// <summary>Null if the search has failed.</summary>
    public HostLayout? Layout { get; init; }

    public IReadOnlyList<string>? HbaRules { get; init; }

    /// <summary>Whether to store one of the host's other files, by its content. Null for the services' files.</summary>
    public Func<string, byte[], bool>? Keeps { get; init; }

    /// <summary>The folder of these files in the archive.</summary>
    public string FolderOf(string node) => Keeps is null ? node : OtherFiles.FolderOf(node);

    /// <summary>Only the paths of the node's roles and of the topology.</summary>
    public static ArchiveContent Of(ConfigurationSource source, IReadOnlyList<string> roots) =>
        new(roots, [.. source.Paths.Select(path => path.Path)]);

    /// <summary>The same with what the services use, and with the links and folders on the way to both.</summary>
    /// <exception cref="DrException">Those of <see cref="Nodes.INode"/>.</exception>
    public static async Task<ArchiveContent> FindAsync(
        ConfigurationSource source, PathProbe probe, ReferenceSearch search, CancellationToken cancellation)
    {
        var references = await search.RunAsync(cancellation).ConfigureAwait(false);
        if (references.Libraries.Contains("timescaledb") && source.FindLibraries is { } find)
        {
            var more = await find(source.Node, cancellation).ConfigureAwait(false);
            references = references with { Libraries = [.. references.Libraries, .. more] };
        }

        var (usage, tree) = (search.Usage, search.Usage.Inspector.Tree);
        var ways = probe.Found.Select(one => one.IsLink ? one.Path : AsOwner.FolderOf(one.Path))
            .Concat(source.Excluded.Select(AsOwner.FolderOf)).Distinct();
        var found = await usage.Inspector.FindAsync([.. ReferenceOrigins.As(PathUse.Links, ways)], cancellation)
            .ConfigureAwait(false);

        // An included link stands for itself alone if a package or the database is behind it.
        var included = source.Paths.Where(path => path.Purpose == ConfigurationPaths.Include).ToList();
        var alone = probe.Targets.Where(one => included.Exists(path => path.Path == one.Link))
            .Where(one => tree[one.Target]?.Type == ManifestEntryType.Directory)
            .Where(one => usage.Inspector.Packages.ContainsKey(one.Target)
                || usage.Data.Any(data => UnixPath.IsIn(data, one.Target)))
            .Select(one => one.Link).ToHashSet();
        var targets = probe.Targets.Where(one => !alone.Contains(one.Link)).ToList();
        var own = probe.Found.Select(one => one.Path).Except(alone).ToList();
        usage.Archived.UnionWith(own.Select(tree.PlaceOf).Concat(targets.Select(one => one.Target)));

        var parts = found.Concat(usage.Paths.Select(one => one.Found)).SelectMany(usage.PartsOf).ToList();
        var links = new PathTree(parts);
        var isIncluded = new PathPatterns(included.Select(path => path.Path));
        var unusual = own.Where(path => isIncluded.Include(path) || links.PlaceOf(path) != path).Select(links.PlaceOf);
        parts.AddRange(unusual.SelectMany(UnixPath.Ancestors).Distinct().Select(path => tree[path])
            .OfType<ManifestEntry>().Where(usage.IsPart));

        var behind = targets.Where(one => NodeReferences.Permits(one.Target))
            .Select(one => new ConfigurationPath(one.Target, Optional: true, NodeReferences.NamedIn + one.Link));
        references = references with { Paths = [.. references.Paths.UnionBy(behind, path => path.Path)] };
        var roots = PathProbe.TopMost([
            .. own.Select(links.PlaceOf).Union(targets.Select(one => one.Target))
                .Union(references.Paths.Select(path => path.Path)),
        ]);
        var asked = source.With(references).Paths.Select(path => path.Path).Except(alone).Select(links.PlaceOf);
        return new ArchiveContent(roots, [.. asked.Distinct()])
        {
            References = references,
            HbaRules = await HbaRule.ReadAsync(source.Node, usage.Data, cancellation).ConfigureAwait(false),
            Layout = LayoutOf(usage, parts, [.. roots], source.Excluded.Select(tree.PlaceOf).Except(source.Excluded)),
        };
    }

    private static HostLayout LayoutOf(
        HostUsage usage, List<ManifestEntry> parts, HashSet<string> roots, IEnumerable<string> excluded)
    {
        return new HostLayout(
            [.. parts.Select(one => one.Path).Distinct().Where(path => !IsInRoot(path)).Order(StringComparer.Ordinal)],
            [.. usage.DataLinks.Select(LayoutEntry.Of)],
            usage.Needs(),
            usage.Settings,
            [.. excluded, .. usage.Data.Where(IsInRoot).SelectMany(ReferenceSearch.WithKeptData)]);

        bool IsInRoot(string path) => UnixPath.Ancestors(path).Append(path).Any(roots.Contains);
    }
}
