using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Configuration;

/// <summary>The files that the user chose to restore: some differences, some paths, or everything.</summary>
/// <param name="Differences">The differences; empty if the user chose none.</param>
/// <param name="Paths">The paths; empty for everything.</param>
public sealed record FilesToRestore(
    IReadOnlyCollection<DrConfigurationDifference> Differences, IReadOnlyCollection<NamedPath> Paths)
{
    private const string OfHost =
        "it is part of the host's identity, network, disks or logins, so it is restored only if -Path names it exactly";

    /// <summary>Whether to restore the hosts' other files instead of those of their services.</summary>
    public bool OnlyOthers { get; init; }

    /// <summary>The archives from which the differences are restored: one for each node.</summary>
    /// <param name="nodes">The nodes of the differences.</param>
    /// <exception cref="DrException"><c>ConfigurationArchiveUnclear</c>.</exception>
    public IReadOnlyList<ArchiveOfNodes> ArchivesOf(IReadOnlyList<INode> nodes)
    {
        var chosen = Differences.Select(one => (one.Node, one.ArchivePath)).Distinct().ToList();
        // Differences between two nodes come without an archive.
        return chosen.TrueForAll(one => one.ArchivePath is not null) && chosen.Count == nodes.Count
            ? [
                .. chosen.GroupBy(one => one.ArchivePath!, one => one.Node).Select(archive => new ArchiveOfNodes(
                    archive.Key, [.. nodes.Where(node => archive.Contains(node.Name))])),
            ]
            : throw ConfigurationArchiveUnclear();
    }

    /// <summary>Finds what a restore would change, seen from the nodes. Changes nothing.</summary>
    /// <param name="archives">The archives, and the nodes to restore from each.</param>
    /// <returns>The differences, and a failure for each node or path that cannot be restored.</returns>
    /// <exception cref="DrException"><c>ConfigurationArchiveDamaged</c>, and those of opening a file.</exception>
    public async Task<ConfigurationComparisonOutcome> FindAsync(
        DeploymentSession deployment, IReadOnlyList<ArchiveOfNodes> archives, CancellationToken cancellation)
    {
        var (found, failures) = (new List<DrConfigurationDifference>(), new List<DrException>());
        var comparison = new ConfigurationComparison(deployment.Configuration)
        {
            OfServices = !OnlyOthers,
            OfOthers = OnlyOthers || Paths.Count + Differences.Count > 0,
        };
        var differences = Differences.Select(one => (one.Node, one.Path)).ToHashSet();
        foreach (var (archive, nodes, _) in archives)
        {
            // The comparison reads only a part of the archive. The rest may be damaged.
            var (file, manifest) =
                await ArchiveToRestore.CheckAsync(deployment, archive, cancellation).ConfigureAwait(false);
            file.RequireKnownNodes(manifest, nodes.Select(node => node.Name));
            var outcome = await comparison.BeforeRestoreAsync(archive, nodes, cancellation).ConfigureAwait(false);
            var obstacles = new Dictionary<string, Func<string, string?>>();
            foreach (var node in nodes)
            {
                obstacles[node.Name] = await RestorablePaths
                    .ObstacleWithOthersAsync(node, deployment.Topology, manifest.Find(node.Name), cancellation)
                    .ConfigureAwait(false);
            }

            var named = nodes.ToDictionary(
                node => node.Name, node => Paths.Select(path => path.In(manifest.Find(node.Name))).ToList());
            var apart = nodes.ToDictionary(
                node => node.Name, node => NotByTheWay(manifest.Find(node.Name), obstacles[node.Name]));
            var chosen = outcome.Differences.Where(IsChosen)
                .Where(one => differences.Count > 0 || !apart[one.Node].Contains(one.Path))
                .Where(one => Paths.Count == 0 || named[one.Node].Exists(selects => selects(one.Path)))
                .ToLookup(one => obstacles[one.Node](one.Path) ?? (apart[one.Node].Contains(one.Path) ? OfHost : null));
            found.AddRange(chosen[null]);
            failures.AddRange(outcome.Failures);
            failures.AddRange(
                from outside in chosen
                where outside.Key is not null
                from one in outside
                select NodeToRestore.ConfigurationPathNotCovered(
                    deployment.Nodes.Get(one.Node), one.Path, outside.Key));
        }

        foreach (var path in Paths.Where(_ => archives.Count > 0))
        {
            var failure = await path.ExplainAsync(deployment.Configuration, archives, cancellation)
                .ConfigureAwait(false);
            failures.AddRange(failure is null ? [] : [failure]);
        }

        return new ConfigurationComparisonOutcome(found, failures);

        bool IsChosen(DrConfigurationDifference one) => one.Change != DrConfigurationChange.Removed
            && (differences.Count == 0 || differences.Contains((one.Node, one.Path)));
    }

    // The old host's address or accounts can lock everybody out of a new one. So such a file must be named exactly.
    private HashSet<string> NotByTheWay(ManifestNode? node, Func<string, string?> obstacle) =>
    [
        .. (node?.Others?.Entries ?? []).Where(entry => OtherFiles.IsOfHost(entry) || obstacle(entry.Path) is not null)
            .Select(entry => SafeText.Of(entry.Path)).Except(Paths.Select(path => path.Name)),
    ];

    /// <summary>The error if it is not clear from which archive to restore.</summary>
    /// <error>The piped objects do not name one archive for each node.</error>
    public static DrException ConfigurationArchiveUnclear() => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        "Finding the archive to restore from",
        "the pipeline names several archives for a node, or differences between two nodes",
        "Specify one archive, or the result of one comparison with an archive.");
}
