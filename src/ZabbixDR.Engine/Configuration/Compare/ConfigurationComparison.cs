using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;

namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>
/// Compares configuration files: those in an archive with those on the nodes or in another archive, or those on a node
/// with those on its twin. It compares hashes first, and reads only the files that differ.
/// </summary>
public sealed class ConfigurationComparison
{
    private readonly ConfigurationArchives _archives;

    /// <summary>Prepares the comparison.</summary>
    public ConfigurationComparison(ConfigurationArchives archives) => _archives = archives;

    /// <summary>Whether a comparison with an archive covers the files of the services.</summary>
    public bool OfServices { get; init; } = true;

    /// <summary>Whether it covers the hosts' other files.</summary>
    public bool OfOthers { get; init; }

    /// <summary>Whether scripts and commands are shown too, with only known secrets masked.</summary>
    public bool ShowsAllLines { get; init; }

    /// <summary>Compares an archive with the files on the nodes, or with another archive.</summary>
    /// <param name="archive">The path of the archive.</param>
    /// <param name="other">The path of the other archive, which counts as the newer one; null for the nodes.</param>
    /// <param name="throttleLimit">The number of nodes that are read at once.</param>
    /// <exception cref="DrException">
    /// <c>ConfigurationOfOtherDeployment</c>, and those of <see cref="ArchiveReader"/>.
    /// </exception>
    public async Task<ConfigurationComparisonOutcome> WithArchiveAsync(
        string archive,
        string? other,
        IReadOnlyList<INode> nodes,
        int throttleLimit,
        CancellationToken cancellation)
    {
        var before = await _archives.ReadManifestAsync(archive, cancellation).ConfigureAwait(false);
        var after = other is null
            ? null
            : await _archives.ReadManifestAsync(other, cancellation).ConfigureAwait(false);
        return await CollectAsync(nodes, CompareAsync, throttleLimit, cancellation).ConfigureAwait(false);

        Task<IReadOnlyList<DrConfigurationDifference>> CompareAsync(INode node, CancellationToken stop)
        {
            var old = Find(before, archive, node);
            IConfigurationSource now = after is null
                ? Live(node, old)
                : new ArchivedSource(_archives, other!, Find(after, other!, node));
            var pair = new ConfigurationPair(new ArchivedSource(_archives, archive, old), now)
            {
                ShowsAllLines = ShowsAllLines,
            };
            var newer = after is null ? null : Find(after, other!, node).Others?.Entries ?? [];
            return CompareAllAsync(pair, (node, archive), old, newer, isRestore: false, stop);
        }
    }

    /// <summary>
    /// Tells what a restore would change on the nodes: Added and Changed paths would get the state in the archive, and
    /// Removed ones would stay as they are.
    /// </summary>
    /// <param name="archive">The path of the archive.</param>
    /// <exception cref="DrException">
    /// <c>ConfigurationOfOtherDeployment</c>, and those of <see cref="ArchiveReader"/>.
    /// </exception>
    public async Task<ConfigurationComparisonOutcome> BeforeRestoreAsync(
        string archive, IReadOnlyList<INode> nodes, CancellationToken cancellation)
    {
        var manifest = await _archives.ReadManifestAsync(archive, cancellation).ConfigureAwait(false);
        return await CollectAsync(nodes, CompareAsync, NodeFanOut.DefaultThrottleLimit, cancellation)
            .ConfigureAwait(false);

        Task<IReadOnlyList<DrConfigurationDifference>> CompareAsync(INode node, CancellationToken stop)
        {
            var old = Find(manifest, archive, node);
            var pair = new ConfigurationPair(Live(node, old), new ArchivedSource(_archives, archive, old));
            return CompareAllAsync(pair, (node, archive), old, null, isRestore: true, stop);
        }
    }

    /// <summary>
    /// Compares each node with its twin: the node at another site that has the same roles and the same place among the
    /// nodes of its site with these roles. Own names and addresses do not count as a difference.
    /// </summary>
    /// <param name="nodes">The nodes. One whose twin is also among them is compared only once.</param>
    /// <param name="throttleLimit">The number of pairs that are read at once.</param>
    public Task<ConfigurationComparisonOutcome> WithTwinsAsync(
        IReadOnlyList<INode> nodes, int throttleLimit, CancellationToken cancellation)
    {
        var twins = nodes.Select(node => (node, Twin: TwinOf(node.Definition)))
            .Where(pair => pair.Twin is not null)
            .DistinctBy(pair => string.Join('/', new[] { pair.node.Name, pair.Twin!.Name }.Order()))
            .ToDictionary(pair => pair.node.Name, pair => pair.Twin!, StringComparer.Ordinal);
        var first = nodes.Where(node => twins.ContainsKey(node.Name));
        return CollectAsync(first, CompareAsync, throttleLimit, cancellation);

        Task<IReadOnlyList<DrConfigurationDifference>> CompareAsync(INode node, CancellationToken stop)
        {
            var (own, other) = (node.Definition, twins[node.Name]);
            // The twin takes the place of the archive: what only the node has is Added.
            var pair = new ConfigurationPair(Live(_archives.Nodes.Get(other.Name)), Live(node))
            {
                Before = content => TwinText.Of(content, other, own),
                After = content => TwinText.Of(content, own, other),
                ShowsAllLines = ShowsAllLines,
            };
            return pair.CompareAsync(Found(node) with { Twin = other.Name }, stop);
        }
    }

    // Other files can have any syntax, in which no secret could be masked. So none of their lines is read.
    private async Task<IReadOnlyList<DrConfigurationDifference>> CompareAllAsync(
        ConfigurationPair services,
        (INode Node, string Archive) of,
        ManifestNode old,
        IReadOnlyList<ManifestEntry>? newer,
        bool isRestore,
        CancellationToken cancellation)
    {
        var found = Found(of.Node) with { ArchivePath = of.Archive };
        var own = OfServices ? await services.CompareAsync(found, cancellation).ConfigureAwait(false) : [];
        var older = old.Others?.Entries ?? (OfServices ? [] : throw OtherFilesNotArchived(of.Archive, of.Node));
        if (OfOthers && newer is null)
        {
            var pairs = await OtherFiles.FindDifferentAsync(of.Node, older, cancellation).ConfigureAwait(false);
            older = [.. pairs.Select(one => one.Archived)];
            newer = [.. pairs.Select(one => one.Live).OfType<ManifestEntry>()];
        }

        (older, newer) = isRestore ? (newer ?? [], older) : (older, newer ?? []);
        return OfOthers ? [.. own, .. ConfigurationPair.WithoutText(found, older, newer)] : own;
    }

    private static async Task<ConfigurationComparisonOutcome> CollectAsync(
        IEnumerable<INode> nodes,
        Func<INode, CancellationToken, Task<IReadOnlyList<DrConfigurationDifference>>> work,
        int throttleLimit,
        CancellationToken cancellation)
    {
        var (found, failures) = (new List<DrConfigurationDifference>(), new List<DrException>());
        await foreach (var outcome in nodes.ForEachAsync(work, throttleLimit, cancellation).ConfigureAwait(false))
        {
            found.AddRange(WithoutOwnDropIn(outcome.Value ?? []));
            if (outcome.Failure is { } failure)
            {
                failures.Add(failure);
            }
        }

        return new ConfigurationComparisonOutcome(found, failures);
    }

    // It is no configuration of the user's, and neither is a folder that differs only by it.
    private static IEnumerable<DrConfigurationDifference> WithoutOwnDropIn(
        IReadOnlyList<DrConfigurationDifference> all)
    {
        var isOwn = all.ToLookup(one => UnixPath.Name(one.Path) == ArchiveGaps.OwnDropIn);
        return isOwn[false].Where(one => one.Change == DrConfigurationChange.Changed
            || !HasBelow(isOwn[true], one) || HasBelow(isOwn[false], one));

        static bool HasBelow(IEnumerable<DrConfigurationDifference> others, DrConfigurationDifference folder) =>
            others.Any(one => one.Path.StartsWith($"{folder.Path}/", StringComparison.Ordinal));
    }

    // The comparison fills in the rest.
    private static DrConfigurationDifference Found(INode node) =>
        new() { Node = node.Name, Path = "", Change = DrConfigurationChange.Changed, What = [] };

    private LiveSource Live(INode node) =>
        new(ConfigurationSource.Of(node, _archives.Topology, includeHostKeys: false));

    // The paths that a backup has read.
    private LiveSource Live(INode node, ManifestNode old)
    {
        var paths = old.Asked.Select(path => new ConfigurationPath(path, Optional: true, ""));
        var source = ConfigurationSource.Of(node, _archives.Topology, includeHostKeys: false);
        return new LiveSource(
            source with { Paths = [.. paths], Excluded = [.. source.Excluded, .. old.Layout?.Excluded ?? []] });
    }

    private DrTopologyNode? TwinOf(DrTopologyNode node)
    {
        static string Roles(DrTopologyNode one) => string.Join(',', one.Roles.Order());
        var alike = _archives.Topology.Nodes.Where(one => Roles(one) == Roles(node)).GroupBy(one => one.Site).ToList();
        var place = alike.First(site => site.Key == node.Site).ToList().IndexOf(node);
        return alike.Find(site => site.Key != node.Site)?.ElementAtOrDefault(place);
    }

    internal static ManifestNode Find(ConfigurationManifest manifest, string archive, INode node) =>
        manifest.Find(node.Name) ?? throw ConfigurationNotArchived(archive, node, manifest);

    /// <error>The configuration archive has only the files of this node's services.</error>
    private static DrException OtherFilesNotArchived(string archive, INode node) => DrException.Of(
        DrErrorKind.NotFound,
        node.Name,
        $"Looking for its other files in {archive}",
        "the archive has only the files of its services",
        "With -ArchivePath, name a complete archive that was taken with configuration.hostFiles.");

    /// <error>The configuration archive has no files from this node.</error>
    private static DrException ConfigurationNotArchived(
        string archive, INode node, ConfigurationManifest manifest) => DrException.Of(
        DrErrorKind.NotFound,
        node.Name,
        $"Looking for its configuration in {archive}",
        $"the archive has no files from this node, only from {NameList.Of(manifest.Nodes.Select(one => one.Name), 20)}",
        "If the node had one of these names, give it that name in the topology file. "
            + "It may also have been down when the backup was taken. Without -ArchivePath, the newest archive with "
            + "its files is used. If there is none, run Backup-DrConfiguration while the node is up. If the node is "
            + "lost, remove it from the topology file, recover the others, and then add it as a new node.");
}
