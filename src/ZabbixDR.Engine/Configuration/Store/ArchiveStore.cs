using System.Security.Cryptography;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Scripted;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>The configuration archives in a directory on this machine, and their copies on the nodes.</summary>
public sealed class ArchiveStore(ConfigurationArchives archives, string directory)
    : BackupStore<DrConfigurationBackup>(
        archives.Nodes,
        archives.Topology.Configuration?.Copies ?? [],
        archives.Topology.Configuration?.NodeDirectory ?? ConfigurationSettings.DefaultNodeDirectory,
        archives.Topology.Configuration?.KeepDays)
{
    /// <inheritdoc/>
    public override string Noun => "configuration archive";

    /// <inheritdoc/>
    public override string WhySpared =>
        "it is the newest complete or usable archive there, or the newest one with the services and files of a node"
        + (Repositories.Count > 0 ? ", or it matches a backup of that repository" : "")
        + (archives.Topology.PgBackRest?.Repositories.Any(one => one.KeepsBackups) is true
            ? ", or a kept backup needs it"
            : "");

    private protected override KeepDaysRecord Record => new(directory, archives.Topology.Name, "archives");

    private protected override IReadOnlyList<IRepositoryPlace> Repositories { get; } = archives.Repositories();

    /// <inheritdoc cref="ClearText.RequireNoFirst"/>
    public void RequireProtection() => ClearText.RequireNoFirst(archives, directory);

    /// <summary>Fetches a copy from a node, and returns its path on this machine. A restore needs it here.</summary>
    public Task<string> FetchAsync(
        string node, string path, IProgress<OperationProgress> progress, CancellationToken cancellation)
    {
        if (Repository(node) is { } place)
        {
            return KeepAsync(place, path, cancellation);
        }

        // A script's archives have the same name on every node, and do not say which node they are of.
        var folder = ScriptedName.TimeOf(path) is null ? directory : Path.Combine(directory, node);
        BackUpConfiguration.MakeDirectory(directory);
        BackUpConfiguration.MakeDirectory(folder);
        var extension = ArchiveName.IsSealed(path) ? ArchiveName.SealedExtension : ArchiveName.Extension;
        return FetchFile.RunAsync(archives.Nodes.Get(node), path, folder, extension, progress, cancellation);
    }

    /// <summary>The error for a name that no archive has.</summary>
    /// <error>None of the locations searched has a configuration archive with this name.</error>
    public static DrException ConfigurationBackupMissing(string name) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the configuration archive {name}",
        "it is in none of the locations that were searched",
        "Get-DrConfigurationBackup lists the existing archives. "
            + "Use -Directory for another directory on the management host.");

    /// <summary>Describes an archive that cannot be read.</summary>
    internal static DrConfigurationBackup Describe(FileInfo file, DrException failure) => new()
    {
        Path = file.FullName,
        CreatedAt = default,
        Size = file.Length,
        IsEncrypted = ArchiveName.IsSealed(file.Name),
        Status = ConfigurationArchiveFile.StatusOf(failure),
        Reason = failure.Message,
    };

    private protected override async Task<IReadOnlyList<DrConfigurationBackup>> ListHereAsync(
        bool verify, Action<DrException> failed, CancellationToken cancellation)
    {
        var backups = new List<DrConfigurationBackup>();
        await foreach (var (file, manifest, failure) in
            archives.ReadAllAsync(directory, cancellation).ConfigureAwait(false))
        {
            // The time in the name, as for the copies: both are sorted and removed by it.
            var backup = manifest?.Describe(file) ?? Describe(file, failure!);
            backups.Add(backup with { CreatedAt = archives.Names.TimeOf(file.Name)!.Value });
        }

        return backups;
    }

    private protected override Task<IReadOnlyList<DrConfigurationBackup>> ListOnNodeAsync(
        INode node, string folder, bool verify, CancellationToken cancellation) =>
        BackupsOnNode.ListAsync(node, folder, archives.Names.OwnTimeOf, cancellation);

    private protected override async Task<IReadOnlyList<DrConfigurationBackup>> ListInAsync(
        IRepositoryPlace place, int valid, CancellationToken cancellation) =>
    [
        .. from file in await place.ListAsync(cancellation).ConfigureAwait(false)
           let time = archives.Names.OwnTimeOf(file.Name)
           where time is not null && ArchiveName.IsSealed(file.Name)
           select BackupsOnNode.Unread(place.Name, file.Path, time.Value, file.Size),
    ];

    // The topology goes first, so that each archive that is listed has one.
    private protected override async Task<string> PutAsync(
        IRepositoryPlace place, string file, ChangePermit permit, CancellationToken cancellation)
    {
        var (key, name) = (archives.Key(cancellation)!, Path.GetFileName(file));
        RequireNoKey(await archives.ReadManifestAsync(file, cancellation).ConfigureAwait(false), name);
        var (topology, beside) = (TopologyCopy.Read(archives.Topology.Path, key), TopologyCopy.Beside(name));
        using var encrypted = await SealedCopy
            .MakeAsync(directory, key, stream => topology.WriteAsync(stream, beside, cancellation), cancellation)
            .ConfigureAwait(false);
        await place.PutAsync(beside, encrypted, permit, cancellation).ConfigureAwait(false);
        using var archive = File.OpenRead(file);
        return await place.PutAsync(name, archive, permit, cancellation).ConfigureAwait(false);
    }

    private protected override async Task<string> KeepAsync(
        IRepositoryPlace place, string path, CancellationToken cancellation)
    {
        var key = archives.Key(cancellation)!;
        using var copy = await place.OpenAsync(path, cancellation).ConfigureAwait(false);
        return await SealedCopy.KeepAsync(copy, UnixPath.Name(path), directory, key, cancellation)
            .ConfigureAwait(false);
    }

    // This also removes the older topologies whose archive never arrived.
    private protected override async Task RemoveAsync(
        IRepositoryPlace place, string path, ChangePermit permit, CancellationToken cancellation)
    {
        await place.RemoveAsync(path, permit, cancellation).ConfigureAwait(false);
        var files = await place.ListAsync(cancellation).ConfigureAwait(false);
        var alone = files.Where(file => TopologyCopy.IsNamed(file.Name))
            .Where(file => ArchiveName.AnyTimeOf(file.Name) <= ArchiveName.AnyTimeOf(path))
            .Where(file => files.All(other => other.Name != TopologyCopy.ArchiveOf(file.Name)));
        foreach (var topology in alone)
        {
            await place.RemoveAsync(topology.Path, permit, cancellation).ConfigureAwait(false);
        }
    }

    // An archive has files of the management host if that is a node too, or through configuration.include.
    private void RequireNoKey(ConfigurationManifest manifest, string name)
    {
        var topology = archives.Topology;
        var key = topology.Configuration!.Key is { Source: SecretSource.File } file ? file.Name : null;
        var sums = new[] { topology.Access.IdentityFile, key }.Where(File.Exists)
            .Select(path => Convert.ToHexString(SHA256.HashData(SmallFile.ReadBytes(path!)))).ToList();
        var found =
            from node in manifest.Nodes
            from entry in node.Entries
            where sums.Contains(entry.Sha256, StringComparer.OrdinalIgnoreCase)
            select $"{node.Name}:{entry.Path}";
        if (string.Join(", ", found) is [_, ..] paths)
        {
            throw ConfigurationHasKey(name, paths);
        }
    }

    // For each node, the archive from which it would be restored stays, and so do the last ones with its other files.
    private protected override async Task<BackupRetention<DrConfigurationBackup>> RetentionAsync(
        IReadOnlyList<DrConfigurationBackup> kept, CancellationToken cancellation)
    {
        var choices = archives.Nodes.All.Select(node => new ArchiveChoice(node, archives.Topology)).ToList();
        var newest = new Dictionary<string, IEnumerable<string>>();
        await foreach (var (file, manifest, _) in archives.ReadAllAsync(directory, cancellation).ConfigureAwait(false))
        {
            choices.ForEach(choice => choice.Consider(file.FullName, manifest));
            foreach (var node in (manifest?.Nodes ?? []).Where(node => node.Others is not null))
            {
                newest.TryAdd(node.Name, [file.Name, .. node.Others!.Former.Select(former => former.Archive)]);
            }
        }

        var ofHosts = archives.Nodes.All.Where(_ => archives.Topology.Configuration?.HostFiles is true)
            .SelectMany(node => newest.GetValueOrDefault(node.Name, []));
        var needed = choices.Select(choice => Path.GetFileName(choice.Path)).OfType<string>().Concat(ofHosts)
            .ToHashSet();
        return new ConfigurationRetention(
            needed, (backup, stop) => TestConfigurationBackup.RunAsync(archives, backup.Node, backup.Path, stop))
        {
            Repository = Repository,
            KeptSetTimes = () => archives.KeptSetTimes(cancellation),
        };
    }

    private protected override DrException? RefusalOfCopy(string node) =>
        ClearText.RefusalOfCopy(archives.Topology, node);

    private protected override DrException WrongCopy(string node, string path, string expected, string found) =>
        ConfigurationCopyWrong(node, path);

    private protected override DrException Unreadable(string path, Exception cause) =>
        FileErrors.From("Copying the configuration archive", path, cause);

    private protected override DrException NotRemoved(string path, Exception cause) =>
        FileErrors.From("Removing the configuration archive", path, cause);

    /// <error>The copy of a configuration archive on a node has a wrong SHA-256.</error>
    private static DrException ConfigurationCopyWrong(string node, string path) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Verifying the copy {path}",
        "its SHA-256 does not match the archive",
        "Remove the copy. Check the memory and the storage of that node.");

    /// <error>The archive contains the SSH key or configuration.key, so it is not copied into a repository.</error>
    private static DrException ConfigurationHasKey(string name, string paths) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Copying {name} into the repository",
        $"it contains the SSH key or configuration.key: {paths}",
        "Add that path to configuration.exclude, connect again, and run Backup-DrConfiguration.");
}
