using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.Scripted;
using ZabbixDR.Engine.Configuration.Services;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Configuration;

/// <summary>The archives with the nodes' configuration files, on the management host.</summary>
public sealed class ConfigurationArchives
{
    private readonly SecretReader _secrets;

    /// <summary>Opens the archives of a deployment.</summary>
    public ConfigurationArchives(DrTopology topology, NodeSet nodes, SecretReader secrets)
    {
        _secrets = secrets;
        Topology = topology;
        Nodes = nodes;
        Names = new ArchiveName(topology.Name);
    }

    internal DrTopology Topology { get; }

    internal NodeSet Nodes { get; }

    /// <summary>The names of this deployment's archives.</summary>
    internal ArchiveName Names { get; }

    /// <summary>Makes the places in the repositories, for one command.</summary>
    internal Func<IReadOnlyList<IRepositoryPlace>> Repositories { get; init; } = () => [];

    /// <summary>Reads the times at which the kept backup sets ended.</summary>
    internal Func<CancellationToken, Task<IReadOnlyList<DateTimeOffset>>> KeptSetTimes { get; init; } =
        _ => Task.FromResult<IReadOnlyList<DateTimeOffset>>([]);

    /// <summary>Asks a server with TimescaleDB for the libraries that its data needs.</summary>
    internal Func<INode, CancellationToken, Task<IReadOnlyList<string>>>? FindLibraries { get; init; }

    /// <summary>The folders that are searched for the hosts' other files.</summary>
    internal IReadOnlyList<string> HostFolders { get; init; } = HostScan.Folders;

    /// <summary>Reads the commands in Zabbix's database.</summary>
    internal Func<CancellationToken, Task<IReadOnlyList<string>>> ReadCommands { get; init; } =
        _ => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>Whether a name is that of a node or a repository that may have copies.</summary>
    public bool IsPlace(string name) => Topology.Nodes.Any(node => node.Name == name) || Repository(name) is not null;

    internal IRepositoryPlace? Repository(string? name) => Repositories().FirstOrDefault(place => place.Name == name);

    /// <summary>The directory of the archives.</summary>
    /// <param name="chosen">
    /// The directory that the caller chose; null for configuration.directory of the topology.
    /// </param>
    /// <exception cref="DrException"><c>ConfigurationDirectoryUnknown</c>.</exception>
    public string Directory(string? chosen = null) =>
        chosen ?? Topology.Configuration?.Directory ?? throw ConfigurationDirectoryUnknown();

    /// <summary>Whether this machine may have an archive that a change on the nodes would outdate.</summary>
    public bool HasAny()
    {
        try
        {
            return Topology.Configuration?.Directory is { } directory && Files(directory).Count > 0;
        }
        catch (DrException)
        {
            return true;
        }
    }

    /// <summary>Finds the newest archive of this deployment and reads its manifest; null where there is none.</summary>
    /// <exception cref="DrException">Those of <see cref="ArchiveReader"/>.</exception>
    public async Task<DrConfigurationBackup?> FindNewestAsync(string directory, CancellationToken cancellation)
    {
        await foreach (var (file, manifest, failure) in ReadAllAsync(directory, cancellation).ConfigureAwait(false))
        {
            return manifest?.Describe(file) ?? throw failure!;
        }

        return null;
    }

    /// <summary>
    /// Finds for each node the newest archive that has its files, with the main files of its services.
    /// </summary>
    /// <param name="before">The time after which archives are left out; null for none.</param>
    /// <returns>The archives, newest first. A node that no archive has is with the newest one.</returns>
    /// <exception cref="DrException">
    /// <c>ConfigurationArchiveMissing</c>, <c>ConfigurationDirectoryUnknown</c>, and those of
    /// <see cref="ArchiveReader"/> for the newest archive.
    /// </exception>
    public async Task<IReadOnlyList<ArchiveOfNodes>> FindNewestAsync(
        IReadOnlyList<INode> nodes, CancellationToken cancellation, DateTimeOffset? before = null)
    {
        var directory = Directory();
        var choices = nodes.Select(node => new ArchiveChoice(node, Topology)).ToList();
        var paths = new List<string>();
        string? later = null;
        await foreach (var (file, manifest, failure) in ReadAllAsync(directory, cancellation).ConfigureAwait(false))
        {
            if (Names.TimeOf(file.Name) > before)
            {
                later = file.FullName;
                continue;
            }

            var path = file.FullName;
            if (failure is not null && paths.Count == 0)
            {
                throw await WithOtherAsync(failure, path, cancellation).ConfigureAwait(false);
            }

            paths.Add(path);
            choices.ForEach(choice => choice.Consider(path, manifest));
            if (choices.TrueForAll(choice => choice.IsFinal))
            {
                break;
            }
        }

        if (paths.Count == 0)
        {
            return later is null
                ? await FindScriptedAsync(nodes, directory, cancellation).ConfigureAwait(false)
                : throw ConfigurationArchiveTooNew(directory, before!.Value, later);
        }

        return
        [
            .. from path in paths
               let here = choices.FindAll(choice => (choice.Path ?? paths[0]) == path)
               where here.Count > 0
               let reasons = string.Join(' ', here.Select(choice => choice.Reason))
               let notice = path == paths[0] ? null : $"{reasons} Using this archive: {path}"
               select new ArchiveOfNodes(path, [.. here.Select(choice => choice.Node)], notice),
        ];
    }

    /// <summary>Takes the archive that the user has named. That of a script has the files of one host only.</summary>
    /// <param name="needsAll">False to leave out the nodes that a script's archive is not of.</param>
    public async Task<ArchiveOfNodes> ChooseAsync(
        string path, IReadOnlyList<INode> nodes, bool needsAll, CancellationToken cancellation)
    {
        var (manifest, _) = await DrException.TryAsync(() => ReadManifestAsync(path, cancellation))
            .ConfigureAwait(false);
        return manifest is { IsInferred: true } && !needsAll
            ? new ArchiveOfNodes(path, [.. nodes.Where(node => manifest.Find(node.Name) is not null)])
            : new ArchiveOfNodes(path, nodes);
    }

    /// <summary>The paths that the files of each node named at the newest backup; none if it cannot be read.</summary>
    public async Task<ILookup<string, ConfigurationPath>> FindNamedPathsAsync(CancellationToken cancellation)
    {
        var (nodes, _) = await DrException.TryAsync(async () =>
            Files(Directory()).FirstOrDefault(file => Names.OwnTimeOf(file.Name) is not null) is { } newest
                ? (await ReadManifestAsync(newest.FullName, cancellation).ConfigureAwait(false)).Nodes
                : []).ConfigureAwait(false);
        return (nodes ?? []).SelectMany(PathsOf, (node, path) => (node.Name, path))
            .ToLookup(one => one.Name, one => one.path);

        static IEnumerable<ConfigurationPath> PathsOf(ManifestNode node) => (node.References?.Paths ?? []).Concat(
            from entry in node.Others?.Entries ?? []
            where entry.Type != ManifestEntryType.Directory
            select new ConfigurationPath(SafeText.Of(entry.Path), Optional: true, "configuration.hostFiles"));
    }

    /// <summary>Tells what the user should know before the files of an archive are used.</summary>
    /// <param name="archive">The archive and its nodes.</param>
    /// <returns>Why it is not the newest one, and what it lacks; nothing if it cannot be read.</returns>
    public async Task<IReadOnlyList<string>> DescribeAsync(ArchiveOfNodes archive, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(archive);
        var (manifest, _) = await DrException.TryAsync(() => ReadManifestAsync(archive.Path, cancellation))
            .ConfigureAwait(false);
        var inferred = manifest is { IsInferred: true } ? $"{archive.Path}: {ConfigurationManifest.Inferred}" : null;
        var gaps = archive.Nodes.Select(node => manifest?.Find(node.Name)).OfType<ManifestNode>()
            .Where(node => node.Errors.Count > 0).Select(node => $"{node.Name}: {string.Join("; ", node.Errors)}");
        return
        [
            .. new[] { archive.Notice, inferred }.OfType<string>(),
            .. gaps.Select(gap => $"{Path.GetFileName(archive.Path)} is not complete. {gap}"),
        ];
    }

    /// <summary>Adds to the failure of an archive which older one beside it can be read.</summary>
    internal async Task<DrException> WithOtherAsync(
        DrException failure, string path, CancellationToken cancellation)
    {
        var isOlder = false;
        var directory = Path.GetDirectoryName(path)!;
        await foreach (var (other, manifest, _) in ReadAllAsync(directory, cancellation).ConfigureAwait(false))
        {
            if (isOlder && manifest is not null)
            {
                return failure.With($"To use the next older readable archive: -ArchivePath {other.FullName}");
            }

            isOlder |= other.FullName == path;
        }

        return failure;
    }

    /// <summary>Reads the manifests of this deployment's archives in a directory, newest first.</summary>
    /// <exception cref="DrException">Those of <see cref="FileErrors"/>.</exception>
    internal async IAsyncEnumerable<(FileInfo File, ConfigurationManifest? Manifest, DrException? Failure)>
        ReadAllAsync(string directory, [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var file in Files(directory))
        {
            var reading = () => ReadManifestAsync(file.FullName, cancellation);
            var (manifest, failure) = await DrException.TryAsync(reading).ConfigureAwait(false);

            // Deployments named "prod 1" and "prod_1" give their archives the same names. An unreadable archive without
            // a deployment in its name may be of any, so it is never expired.
            var isNamed = Names.OwnTimeOf(file.Name) is not null;
            if (failure is null || (isNamed && failure.Id != nameof(ConfigurationOfOtherDeployment)))
            {
                yield return (file, manifest, failure);
            }
        }
    }

    /// <summary>Shows the archives in a directory to the history of each node, until all are final.</summary>
    /// <exception cref="DrException">Those of <see cref="FileErrors"/>.</exception>
    internal async Task FollowAsync(
        string directory, IReadOnlyDictionary<string, ServiceHistory> histories, CancellationToken cancellation)
    {
        await foreach (var (file, manifest, _) in ReadAllAsync(directory, cancellation).ConfigureAwait(false))
        {
            foreach (var (node, history) in histories)
            {
                history.Consider(file.FullName, manifest?.Find(node), manifest?.FormatVersion >= 3);
            }

            if (histories.Values.All(history => history.IsFinal))
            {
                return;
            }
        }
    }

    /// <summary>Reads the manifest of an archive of this deployment.</summary>
    /// <exception cref="DrException">
    /// <c>ConfigurationOfOtherDeployment</c>, and those of <see cref="ArchiveReader"/>.
    /// </exception>
    internal async Task<ConfigurationManifest> ReadManifestAsync(string path, CancellationToken cancellation)
    {
        var reader = await ArchiveReader.OpenAsync(this, path, cancellation).ConfigureAwait(false);
        await using (reader.ConfigureAwait(false))
        {
            RequireOwn(reader.Manifest, path);
            return reader.Manifest;
        }
    }

    /// <summary>Refuses the files of another deployment, whose nodes may have the same names.</summary>
    /// <exception cref="DrException"><c>ConfigurationOfOtherDeployment</c>.</exception>
    internal void RequireOwn(ConfigurationManifest manifest, string path)
    {
        if (manifest.Deployment != Topology.Name)
        {
            throw ConfigurationOfOtherDeployment(Topology.Name, manifest.Deployment, path);
        }
    }

    /// <summary>The key that encrypts the archives; null if the topology has none.</summary>
    /// <exception cref="DrException">
    /// <c>ConfigurationKeyWeak</c>, and those of <see cref="SecretReader"/>.
    /// </exception>
    internal Secret? Key(CancellationToken cancellation) =>
        GivenKey is null && Topology.Configuration?.Key is { } reference
        ? ArchiveSeal.RequireStrong(_secrets.Read(reference, "the key of the configuration archives", cancellation))
        : GivenKey;

    /// <summary>The key, for a machine on which the topology's place of it is still empty.</summary>
    internal Secret? GivenKey { get; init; }

    /// <summary>The files in a directory on this machine that may be archives of this deployment.</summary>
    /// <exception cref="DrException">Those of <see cref="FileErrors"/>.</exception>
    internal IReadOnlyList<FileInfo> Files(string directory)
    {
        try
        {
            var files = new DirectoryInfo(directory).EnumerateFiles();
            var own = files.Where(file => Names.TimeOf(file.Name) is not null);
            return [.. StoredBackups.NewestFirst(own, file => Names.TimeOf(file.Name), file => file.Name)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Looking for configuration archives", directory, error);
        }
    }

    // Only archives that are known to be of a node are chosen without being named.
    private async Task<IReadOnlyList<ArchiveOfNodes>> FindScriptedAsync(
        IReadOnlyList<INode> nodes, string directory, CancellationToken cancellation)
    {
        var (found, left) = (new List<ArchiveOfNodes>(), nodes.ToList());
        foreach (var file in ScriptedBackups.Here(this, directory).TakeWhile(_ => left.Count > 0))
        {
            var (manifest, _) = await DrException.TryAsync(() => ReadManifestAsync(file.FullName, cancellation))
                .ConfigureAwait(false);
            var known = left.FindAll(node => manifest?.Find(node.Name) is { IsGuessed: false });
            found.AddRange(known.Count == 0 ? [] : [new ArchiveOfNodes(file.FullName, known)]);
            left.RemoveAll(known.Contains);
        }

        return left.Count == 0 ? found : throw ConfigurationArchiveMissing(directory);
    }

    /// <error>The configuration archive belongs to another deployment.</error>
    private static DrException ConfigurationOfOtherDeployment(string deployment, string archived, string path) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            null,
            $"Reading {path}",
            $"it is an archive of the deployment {archived}, but the topology file describes {deployment}",
            "Choose an archive of this deployment (Get-DrConfigurationBackup). "
                + "If the deployment was renamed, first set its old name in the topology file.");

    /// <error>The directory has no configuration archive of this deployment.</error>
    private static DrException ConfigurationArchiveMissing(string directory) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        "Finding the newest configuration archive",
        $"{directory} has no archive of this deployment",
        "Create one with Backup-DrConfiguration, or name another one with -ArchivePath. "
        + "If a node has a copy: Get-DrConfigurationBackup | Select-Object -First 1 | Restore-DrConfiguration");

    /// <error>Neither configuration.directory nor -Directory is set.</error>
    private static DrException ConfigurationDirectoryUnknown() => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Finding the directory of configuration archives",
        "the topology has no configuration.directory",
        "Set it in the topology file, or use -Directory.");

    /// <error>Every configuration archive was taken after the target time.</error>
    private static DrException ConfigurationArchiveTooNew(string directory, DateTimeOffset time, string oldest) =>
        DrException.Of(
            DrErrorKind.NotFound, null, $"Finding a configuration archive from before {time:u}",
            $"{directory} has only newer archives",
            $"If you trust the oldest one, add: -ArchivePath '{oldest}'");
}
