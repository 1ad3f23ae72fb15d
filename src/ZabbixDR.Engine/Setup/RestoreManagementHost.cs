using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Snapshots;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Setup;

/// <summary>Writes the topology's folder from the copies in a repository. It needs no topology itself.</summary>
public sealed class RestoreManagementHost : IAsyncDisposable
{
    private readonly ManagementHostRequest _request;
    private readonly SessionAccess _session;
    private readonly DiscoveredHosts _ssh;
    private readonly RepositoryFiles _repository;
    private List<PlacedFile> _files = [];
    private TopologyCopy _copy = null!;
    private DateTimeOffset _createdAt;

    /// <summary>Checks the request. Connects to nothing yet.</summary>
    /// <exception cref="DrException"><c>RepositoryOptionInvalid</c>.</exception>
    public RestoreManagementHost(ManagementHostRequest request, SessionAccess session)
    {
        foreach (var (name, value) in request.Options)
        {
            var isKnown = StorageOptions.IsOfStorage(name) || StorageOptions.IsGeneral(name)
                || name == RepositoryFiles.TargetTime;
            if (!isKnown || !name.All(one => char.IsAsciiLetterOrDigit(one) || one == '-')
                || value.Reveal().Any(char.IsControl))
            {
                throw RepositoryOptionInvalid(name);
            }
        }

        (_request, _session) = (request, session);
        _ssh = new(new(request.Folder, request.Address, request.Access) { SshPort = request.SshPort }, session);
        _repository = new(_ssh.First, request.RunAs, 1, StorageOptions.Of(request.Options));
    }

    /// <summary>What the user should know before the folder is written; null if there is nothing.</summary>
    public string? Warning => WarningFor(_request.Folder, OperatingSystem.IsWindows());

    /// <summary>The commands that install the packages, each once with the nodes that it is for.</summary>
    public static List<string> PackageCommands(DrManagementHost host) =>
    [
        .. host.NewHosts.Where(one => one.Command is not null).GroupBy(one => one.Command, one => one.Node)
            .Select(same => $"On a new host for {string.Join(", ", same)}, run as root:\n{same.Key}\n"),
    ];

    /// <summary>Finds and verifies the newest topology. Writes nothing.</summary>
    /// <returns>What would be written, for the question.</returns>
    /// <exception cref="DrException">
    /// <c>TopologyCopyMissing</c>, <c>RepositoryCopyRefused</c>, <c>TopologyCopyUnusable</c>,
    /// <c>ManagementFileExists</c>, and those of pgBackRest.
    /// </exception>
    public async Task<string> PrepareAsync(CancellationToken cancellation)
    {
        await _ssh.RequireSudoAsync(_request.RunAs, cancellation).ConfigureAwait(false);
        var all = (await ListAsync(cancellation).ConfigureAwait(false)).Where(file => TimeOf(file) is not null)
            .Where(file => file.Name.EndsWith(SealedCopy.Extension, StringComparison.Ordinal)).ToList();
        var stanzas = all.Select(RepositoryFiles.StanzaOf).Distinct().ToList();
        var stanza = _request.Stanza ?? (stanzas is [var only] ? only : null);
        var own = all.FindAll(file => RepositoryFiles.StanzaOf(file) == stanza);
        _files = [.. StoredBackups.NewestFirst(own, TimeOf, file => file.Name).Where(file => !IsLate(file))];
        var topologies = _files.FindAll(file => TopologyCopy.IsNamed(file.Name));
        if (topologies.Count == 0)
        {
            throw TopologyCopyMissing(stanzas, own.Where(file => TopologyCopy.IsNamed(file.Name)).Min(TimeOf));
        }

        _copy = await OpenNewestAsync(topologies, cancellation).ConfigureAwait(false);
        _createdAt = TimeOf(topologies[0])!.Value;
        if (_copy.Files.Keys.Where(IsInTheWay).Select(Here).ToList() is [_, ..] taken)
        {
            throw ManagementFileExists(taken);
        }

        return _files.Any(file => SnapshotsInRepository.IsNamed(file.Name))
            ? $"Write {_copy.Name} from {_createdAt:u}, its files, the archives and the newest etcd snapshot"
            : $"Write {_copy.Name} from {_createdAt:u}, its files and the archives";
    }

    /// <summary>Writes the folder. A damaged archive or snapshot is left out.</summary>
    /// <returns>The result, and the failures of those files.</returns>
    public async Task<(DrManagementHost Host, IReadOnlyList<DrException> Failures)> RunAsync(
        IProgress<OperationProgress> progress, CancellationToken cancellation)
    {
        var topology = TopologyReader.Parse(Here(_copy.Name), _copy.Text).Require();
        var (written, failures) = (WriteFiles(topology), new List<DrException>());
        var names = new ArchiveName(topology.Name);
        var archives = new List<string>();
        foreach (var file in _files.Where(file => names.OwnTimeOf(file.Name) is not null))
        {
            await FetchAsync(file, topology.Configuration!.Directory, archives).ConfigureAwait(false);
        }

        // Restore-DrCluster fetches an earlier snapshot itself, if it needs one.
        var snapshots = new List<string>();
        foreach (var file in _files.Where(file => SnapshotsInRepository.IsNamed(file.Name)))
        {
            if (snapshots.Count == 0 && topology.Etcd?.SnapshotDirectory is { } folder)
            {
                await FetchAsync(file, folder, snapshots).ConfigureAwait(false);
            }
        }

        var needs = new RebuildNeeds(topology, _session, _request.Key)
        {
            HasDefaultSshKey = _request.Access.IdentityFile is null && !_ssh.First.Definition.IsLocal,
        };
        var (texts, hosts) = await needs.OfHostsAsync(cancellation).ConfigureAwait(false);
        var host = new DrManagementHost
        {
            Path = topology.Path,
            CreatedAt = _createdAt,
            Files = [.. written, .. archives, .. snapshots],
            ToSupply = [.. needs.OfThisMachine(_copy.Text)],
            Hosts = texts,
            NewHosts = hosts,
        };
        return (host, failures);

        async Task FetchAsync(PlacedFile file, string folder, List<string> kept)
        {
            progress.Report(new OperationProgress(file.Name));
            try
            {
                using var copy = await _repository.OpenAsync(file, folder, cancellation).ConfigureAwait(false);
                kept.Add(await SealedCopy.KeepAsync(copy, file.Name, folder, _request.Key, cancellation)
                    .ConfigureAwait(false));
            }
            catch (DrException failure) when (!failure.IsUnanswered)
            {
                failures.Add(failure);
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _ssh.DisposeAsync();

    // On Windows, a file inherits the permissions of its folder. Elsewhere each file gets mode 0600.
    internal static string? WarningFor(string folder, bool isWindows) => isWindows && Directory.Exists(folder)
        ? $"The folder {folder} exists, so the passwords and keys that are written there inherit its permissions. "
            + "Check with icacls that only you can read it, or name a new folder."
        : null;

    private static DateTimeOffset? TimeOf(PlacedFile file) => ArchiveName.AnyTimeOf(file.Name);

    private bool IsLate(PlacedFile file) => TimeOf(file) > _request.Before;

    private string Here(string path) => Path.GetFullPath(path, _request.Folder);

    // An equal file is that of an interrupted attempt.
    private bool IsInTheWay(string path) => Path.Exists(Here(path))
        && !(File.Exists(Here(path)) && new FileInfo(Here(path)).Length <= SmallFile.Limit
            && SmallFile.ReadBytes(Here(path)).AsSpan().SequenceEqual(_copy.Files[path]));

    // The usual remedies speak of a configuration file and of commands that need a topology.
    private async Task<IReadOnlyList<PlacedFile>> ListAsync(CancellationToken cancellation)
    {
        await _ssh.First.RunAsync(new ObservingCommand("true"), cancellation).ConfigureAwait(false);
        var (files, failure) = await DrException.TryAsync(() => _repository.ListAsync("", cancellation))
            .ConfigureAwait(false);
        return files ?? throw failure!.WithOnly(
            "Check -RepositoryPath and -RepositoryOption. The host needs pgBackRest, and the login user needs sudo for "
            + $"the account in -RunAs ({_request.RunAs}), which must be able to read the repository. If a repository "
            + "on a file system belongs to the uid that this account had on the lost host, give the account that uid. "
            + $"Or, if no other host uses the repository, run chown -R {_request.RunAs} on its folder.");
    }

    // An older topology may describe other hosts, so only the operator chooses one.
    private async Task<TopologyCopy> OpenNewestAsync(List<PlacedFile> topologies, CancellationToken cancellation)
    {
        DrException? first = null;
        foreach (var file in topologies)
        {
            using var copy = await _repository.OpenAsync(file, Path.GetTempPath(), cancellation).ConfigureAwait(false);
            var (opened, failure) = await DrException
                .TryAsync(() => TopologyCopy.OpenAsync(copy, file.Name, _request.Key, cancellation))
                .ConfigureAwait(false);
            if (opened is not null)
            {
                return first is null ? opened : throw first.With(
                    $"The key decrypts an older copy. To use it, add: -TargetTime '{TimeOf(file):u}'");
            }

            first ??= failure;
        }

        throw first!.With("The key does not decrypt any copy. Check that -Key is this deployment's configuration.key.");
    }

    private List<string> WriteFiles(DrTopology topology)
    {
        try
        {
            string?[] folders = [_request.Folder, topology.Configuration?.Directory, topology.Etcd?.SnapshotDirectory];
            var named = LocalValue.In(_copy.Text).Where(value => value is { IsSecret: true, Path: not null })
                .Select(value => value.Path!).Where(TopologyCopy.IsWithin).Concat(_copy.Files.Keys);
            foreach (var folder in folders.Concat(named.Select(Here).Select(Path.GetDirectoryName)).OfType<string>())
            {
                PrivateFolder.Create(folder);
            }

            foreach (var (path, content) in _copy.Files.Where(file => !File.Exists(Here(file.Key))))
            {
                WholeFile.Write(Here(path), content, replace: false, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }

            var keys = new GivenKeys(_request).Put(topology);
            return [.. _copy.Files.Keys.Select(Here), .. keys];
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Writing the topology's folder", _request.Folder, error);
        }
    }

    /// <error>-RepositoryOption has an option that does not describe a repository's storage.</error>
    private static DrException RepositoryOptionInvalid(string name) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Reading -RepositoryOption",
        $"{name} is not a storage option of a repository, or its value has several lines",
        "Use pgBackRest's names, such as type, s3-bucket and storage-port. The repository's passphrase is not needed.");

    /// <error>The repository has no copy of a topology, none from before the time, or those of several stanzas.</error>
    private DrException TopologyCopyMissing(List<string> stanzas, DateTimeOffset? first)
    {
        var (found, remedy) = (stanzas, first) switch
        {
            (_, { } time) => ($"the oldest copy is from {time:u}", "Give a later -TargetTime."),
            ([_, ..], _) when stanzas.Count > 1 || _request.Stanza is not null =>
                ($"it has copies of the stanzas {string.Join(", ", stanzas)}", "Name one with -Stanza."),
            _ => ($"its folder {RepositoryFiles.Folder} contains no copy",
                "Check the path, and that the storage is mounted. Backup-DrConfiguration stores one only with "
                + "configuration.inRepository. For deleted objects of a bucket with versioning, use -RepositoryTime."),
        };
        return DrException.Of(
            DrErrorKind.Precondition, null, "Looking for a topology in the repository", found, remedy);
    }

    /// <error>The folder has a file of that name with different content. Nothing is overwritten.</error>
    private static DrException ManagementFileExists(List<string> paths) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Writing the topology's folder",
        $"these files exist with different content: {NameList.Of(paths, 5)}",
        "Choose another folder.");
}
