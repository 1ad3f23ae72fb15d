using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>Where an archive differs from the paths that a node's services use now.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Missing">The components that would not come back on a new host.</param>
/// <param name="Changed">Those that would come back as they were at the time of the archive.</param>
internal sealed record ArchiveGaps(string Node, IReadOnlyList<string> Missing, IReadOnlyList<string> Changed)
{
    /// <summary>After -LeaveZabbixStopped, this drop-in enables the unit again at its next start.</summary>
    public const string OwnDropIn = "zabbixdr-enable.conf";

    /// <summary>The files that the services read and that no archive would have.</summary>
    public IReadOnlyList<string> LeftOut { get; init; } = [];

    /// <summary>Continues the search for the files that Zabbix needs. It takes the commands in the database.</summary>
    public Func<IReadOnlyList<string>, CancellationToken, Task<NeededGaps>>? FindNeeded { get; init; }

    public IEnumerable<string> FirstChanges => Changed.Take(3).Select(change => $"on {Node}, {change}");

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<ArchiveGaps> FindAsync(
        INode node, DrTopology topology, ManifestNode archived, CancellationToken cancellation)
    {
        var source = ConfigurationSource.Of(node, topology, includeHostKeys: false);
        var search = await SearchAsync(node, topology, cancellation).ConfigureAwait(false);
        var usage = search.Usage;
        var tree =
            new PathTree([.. (archived.References?.Folders ?? []).Select(one => one.ToEntry()), .. archived.Entries]);
        var used = usage.Paths.Where(one => one.Found.Mention.Use is not (PathUse.Key or PathUse.Passwords)).ToList();

        // A renewed certificate may have a new file behind its link. The archive's link and file still work together.
        var absent = used.Where(one => !one.IsInScript || usage.IsArchived(one.Found.Real))
            .Where(one => tree[tree.Resolve(one.Found.Mention.Path)] is null)
            .SelectMany(one => usage.PartsOf(one.Found)).DistinctBy(entry => entry.Path)
            .Where(entry => tree[entry.Path] is null && !usage.Data.Contains(entry.Path)).ToList();
        var folders = absent.Where(entry => entry.Type == ManifestEntryType.Directory).Select(entry => entry.Path);
        await usage.Inspector.FindAsync([.. ReferenceOrigins.As(PathUse.Package, folders)], cancellation)
            .ConfigureAwait(false);
        absent.RemoveAll(entry => usage.Inspector.Packages.ContainsKey(entry.Path));

        // A run leaves the unit's folder of drop-ins behind, and with -LeaveZabbixStopped one of its own until the next
        // start. A rebuild needs neither.
        absent.RemoveAll(entry => UnixPath.Name(entry.Path) == OwnDropIn);
        foreach (var folder in folders.Where(path => path.EndsWith(".service.d", StringComparison.Ordinal)).ToList())
        {
            var names = await NodeFiles.NamesAsync(node, folder, cancellation).ConfigureAwait(false);
            absent.RemoveAll(entry => entry.Path == folder && names.All(name => name == OwnDropIn));
        }

        var changed = used.SelectMany(one => usage.PartsOf(one.Found)).DistinctBy(entry => entry.Path)
            .Select(entry => tree[entry.Path] is { } old ? LayoutEntry.Of(old).DifferenceTo(entry) : null);
        var content = new PathTree(archived.ContentEntries());
        return new ArchiveGaps(node.Name, [.. absent.Select(Describe)], [.. changed.OfType<string>()])
        {
            FindNeeded = (commands, stop) => NeededGaps.FindAsync(search, source, archived, commands, stop),
            LeftOut =
            [
                .. from need in usage.Needs()
                   where need.Detail == HostNeed.NotArchived && content[tree.Resolve(need.Name)] is null
                   select SafeText.Of(need.Name),
            ],
        };
    }

    /// <summary>The part that needs no archive. A look can begin it while it opens the archives.</summary>
    public static Task<ReferenceSearch> SearchAsync(INode node, DrTopology topology, CancellationToken cancellation) =>
        SharedReads.ReadAsync(
            (typeof(ReferenceSearch), node.Name),
            async stop =>
            {
                var source = ConfigurationSource.Of(node, topology, includeHostKeys: false);
                var search = new ReferenceSearch(source, topology);
                await search.RunForServicesAsync(stop).ConfigureAwait(false);
                return search;
            },
            cancellation);

    private static string Describe(ManifestEntry entry) => SafeText.Of(entry.Type switch
    {
        ManifestEntryType.SymbolicLink => $"the link {entry.Path}",
        ManifestEntryType.Directory => $"the folder {entry.Path}",
        _ => $"the file {entry.Path}",
    });
}
