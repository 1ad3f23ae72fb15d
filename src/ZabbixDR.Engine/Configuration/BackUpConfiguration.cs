using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Configuration.Services;
using ZabbixDR.Engine.Configuration.Tar;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Configuration;

/// <summary>Writes the nodes' configuration files into an archive on this machine.</summary>
public static class BackUpConfiguration
{
    /// <summary>
    /// Reads the configuration files of all nodes at once and writes them into one archive. Only the owner can read it,
    /// because it holds keys. A node or a path that cannot be read is a failure in the outcome; the archive still has
    /// the other files.
    /// </summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="directory">The directory for the archive. It is created if it is missing.</param>
    /// <param name="includeHostKeys">Whether to add the nodes' SSH host keys.</param>
    /// <param name="throttleLimit">The number of nodes that are read at once.</param>
    /// <param name="progress">Receives each node that was read.</param>
    /// <param name="cancellation">Ends it. No file is left.</param>
    /// <param name="acceptRemovalOn">The nodes whose missing services were removed on purpose.</param>
    /// <exception cref="DrException">
    /// <c>ConfigurationDiskFull</c>, those of <see cref="ConfigurationArchives.Key"/> and of <see cref="FileErrors"/>.
    /// </exception>
    public static async Task<ConfigurationBackupOutcome> RunAsync(
        ConfigurationArchives archives,
        string directory,
        bool includeHostKeys,
        int throttleLimit,
        IProgress<OperationProgress>? progress,
        CancellationToken cancellation,
        IReadOnlyList<INode>? acceptRemovalOn = null)
    {
        ArgumentNullException.ThrowIfNull(archives);
        var clock = ElapsedTimer.StartNew();
        var createdAt = Clock.Now;
        var key = archives.Key(cancellation);
        MakeDirectory(directory);
        var made = new ConcurrentBag<NodeSpool>();
        try
        {
            var (spools, nodes, failures) = (new List<NodeSpool>(), new List<ManifestNode>(), new List<DrException>());
            var commands = archives.Topology.Configuration is { HostFiles: true }
                ? DatabaseCommands.ReadAsync(archives, cancellation)
                : Task.FromResult(new DatabaseCommands([]));
            var sources = Sources(archives, includeHostKeys, OtherFileBackup.Of(archives, key))
                .Select(source => source with { FindLibraries = archives.FindLibraries, Commands = commands }).ToList();
            var outcomes = ReadNodesAsync(
                sources, archives.Topology, directory, made, throttleLimit, progress, cancellation);
            await foreach (var (source, outcome) in outcomes.ConfigureAwait(false))
            {
                // A failure without a node is one of this machine, such as a full disk. It would affect every node.
                if (outcome.Failure is { Node: null } local)
                {
                    throw local;
                }

                nodes.Add(Describe(source, outcome));
                spools.AddRange(outcome.Value is { } spool ? [spool] : []);
                if ((outcome.Failure ?? ConfigurationIncomplete(outcome)) is { } failure)
                {
                    failures.Add(failure);
                }
            }

            var unread = (await commands.ConfigureAwait(false)).Warnings;
            if (spools.Count == 0)
            {
                return new ConfigurationBackupOutcome(null, failures);
            }

            progress?.Report(new OperationProgress("Writing the archive"));
            var manifest = new ConfigurationManifest(
                ConfigurationManifest.CurrentFormat, ModuleVersion(), archives.Topology.Name, createdAt, nodes);
            (manifest, var lost) = await WithLossesAsync(archives, directory, manifest, acceptRemovalOn, cancellation)
                .ConfigureAwait(false);
            manifest = manifest with { SiteAddresses = HostAddresses.OfSites(archives.Topology) };
            var (path, hash) = await WriteAsync(directory, archives.Names, manifest, spools, key, cancellation)
                .ConfigureAwait(false);
            var backup = manifest.Describe(path, new FileInfo(path).Length, key is not null);
            backup = backup with { Duration = clock.Elapsed, Sha256 = hash };
            return new ConfigurationBackupOutcome(backup, failures) { Lost = [.. lost, .. unread] };
        }
        finally
        {
            // Includes the spools that were made but not yet received by the loop when a failure or a stop ended it.
            foreach (var spool in made)
            {
                await spool.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    private static async Task<(ConfigurationManifest Manifest, string[] Warnings)> WithLossesAsync(
        ConfigurationArchives archives,
        string directory,
        ConfigurationManifest manifest,
        IReadOnlyList<INode>? acceptRemovalOn,
        CancellationToken cancellation)
    {
        var compared = manifest.Nodes.ExceptBy((acceptRemovalOn ?? []).Select(node => node.Name), node => node.Name);
        manifest = await FormerHosts.AddAsync(archives, directory, manifest, compared, cancellation)
            .ConfigureAwait(false);
        var files = await LostFile.FindAsync(archives, directory, manifest, cancellation).ConfigureAwait(false);
        var services = await LostServices.FindAsync(archives, directory, compared, cancellation).ConfigureAwait(false);
        var nodes = manifest.With(files).Nodes.Select(node => services.Aggregate(node, (one, lost) => lost.AddTo(one)));
        return (manifest with { Nodes = [.. nodes] }, [.. LostFile.Warnings(files), .. services.Select(Warning)]);

        static string Warning(LostServices lost) => lost.Warning;
    }

    private static async IAsyncEnumerable<(ConfigurationSource Source, NodeOutcome<NodeSpool> Outcome)> ReadNodesAsync(
        List<ConfigurationSource> sources,
        DrTopology topology,
        string directory,
        ConcurrentBag<NodeSpool> made,
        int throttleLimit,
        IProgress<OperationProgress>? progress,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var (done, limit) = (0, SizeLimit(directory, sources.Count));
        var byNode = sources.ToDictionary(source => source.Node);
        async Task<NodeSpool> ReadAsync(INode node, CancellationToken stop)
        {
            try
            {
                var spool = await NodeSpool.ReadAsync(byNode[node], topology, directory, limit, stop)
                    .ConfigureAwait(false);
                made.Add(spool);
                return spool;
            }
            finally
            {
                var count = Interlocked.Increment(ref done);
                var status = $"{node.Name} done, {count} of {sources.Count} nodes";
                progress?.Report(new OperationProgress(status, (double)count / sources.Count));
            }
        }

        var outcomes = byNode.Keys.ForEachAsync(ReadAsync, throttleLimit, cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            yield return (byNode[outcome.Node], outcome);
        }
    }

    private static List<ConfigurationSource> Sources(
        ConfigurationArchives archives, bool includeHostKeys, OtherFileBackup? others) =>
    [
        .. from definition in ConfigurationPaths.Sources(archives.Topology)
           let isNode = definition != ConfigurationPaths.ThisMachine
           let node = isNode ? archives.Nodes.Get(definition.Name) : ThisMachine()
           select ConfigurationSource.Of(node, archives.Topology, includeHostKeys) with
           {
               Others = isNode ? others : null,
           },
    ];

    private static Node ThisMachine()
    {
        var definition = ConfigurationPaths.ThisMachine;
        var access = new AccessSettings { BecomeMethod = BecomeMethod.None };
        return new Node(definition, access, new LocalTransport(definition.Name), BecomePassword.None);
    }

    // One node cannot fill the disk, nor can all together: the spools take at most a third of the free space, and so
    // does the archive.
    private static long SizeLimit(string directory, int nodes)
    {
        const long Least = 1024 * 1024;
        var free = LocalDisk.FreeSpace(directory);
        var share = free / 3 / Math.Max(1, nodes);
        return share >= Least
            ? Math.Min(share, NodeTar.Largest)
            : throw ConfigurationDiskFull(directory, free, 3 * nodes * Least);
    }

    private static ManifestNode Describe(ConfigurationSource source, NodeOutcome<NodeSpool> outcome)
    {
        var node = source.Node.Definition;
        return new ManifestNode(
            node.Name,
            node.Site,
            node.Roles,
            outcome.Value is not null,
            (outcome.Value?.Content ?? ArchiveContent.Of(source, [])).Asked,
            outcome.Value?.Absent ?? [],
            outcome.Value?.Errors ?? [outcome.Failure!.Message],
            outcome.Value?.Entries ?? [])
        {
            Facts = outcome.Value?.Facts,
            Services = outcome.Value?.Services,
            Others = outcome.Value?.Others,
            References = outcome.Value?.Content.References,
            Layout = outcome.Value?.Content.Layout,
            Address = node.Address,
            HbaRules = outcome.Value?.Content.HbaRules,
        };
    }

    private static async Task<(string Path, string Hash)> WriteAsync(
        string directory,
        ArchiveName names,
        ConfigurationManifest manifest,
        IReadOnlyList<NodeSpool> spools,
        Secret? key,
        CancellationToken cancellation)
    {
        try
        {
            var extension = key is null ? ArchiveName.Extension : ArchiveName.SealedExtension;
            using var file = DurableFile.Create(directory, names.Stem(manifest.CreatedAt), extension);
            var hash = await ArchiveWriter.WriteAsync(file, manifest, spools, key, cancellation).ConfigureAwait(false);
            return (file.Path, hash);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Writing the configuration archive", directory, error);
        }
    }

    /// <summary>Creates the directory for archives, for its owner alone.</summary>
    internal static void MakeDirectory(string directory)
    {
        try
        {
            PrivateFolder.Create(directory);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Creating the directory for configuration archives", directory, error);
        }
    }

    private static string ModuleVersion() =>
        typeof(BackUpConfiguration).Assembly.GetName().Version?.ToString(3) ?? "";

    /// <error>Some configuration files of a node could not be read. The archive lacks them.</error>
    private static DrException? ConfigurationIncomplete(NodeOutcome<NodeSpool> outcome) =>
        outcome.Value is null or { Errors.Count: 0 }
            ? null
            : DrException.Of(
                DrErrorKind.Remote,
                outcome.Node.Name,
                "Reading configuration files",
                string.Join("; ", outcome.Value.Errors),
                "The archive has the node's other files. Fix these errors and run the backup again.");

    /// <error>There is not enough disk space for the configuration archive.</error>
    private static DrException ConfigurationDiskFull(string directory, long free, long needed) => DrException.Of(
        DrErrorKind.DiskFull,
        null,
        $"Creating an archive in {directory}",
        $"only {ByteSize.ToText(free)} are free there, and it may need {ByteSize.ToText(needed)}",
        "Free some space or choose another directory. Nothing was read.");
}
