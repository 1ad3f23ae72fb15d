using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Deployment;

/// <summary>
/// Finds the configuration of each service as the service does at its next start: on the host, or in an archive.
/// <see cref="SettingsCache"/> keeps what it reads on the host. Its members throw the errors of
/// <see cref="NodePlatform"/>, of <see cref="NodeFiles"/> and of each file's parser.
/// </summary>
/// <param name="archive">The archived files; null to read those of the host.</param>
internal sealed class SettingsReader(
    DrTopology topology, INode node, CancellationToken cancellation, IArchivedFiles? archive = null)
{
    private NodePaths? _paths;

    /// <summary>It is the same on all platforms, so that a reading of the state needs no command for it.</summary>
    public static string ZabbixPath(DrTopology topology) =>
        new NodePaths(topology, PlatformLayout.Debian).ZabbixServerConfigFile;

    /// <summary>Whether a failure is the profile Observe at work: these files have passwords.</summary>
    public static bool IsForbidden(DrTopology topology, DrException failure) =>
        topology.Postgres?.MonitorUser is not null
        && failure.Kind is DrErrorKind.Permission or DrErrorKind.Authentication;

    /// <summary>The paths and units, from the topology and the host's platform.</summary>
    public async Task<NodePaths> PathsAsync() => _paths ??= new(
        topology,
        await SettingsCache.ReadAsync(node, () => NodePlatform.ReadAsync(node, cancellation), cancellation)
            .ConfigureAwait(false));

    /// <summary>Null where there is none. A single server's host may have the sample of an unused Patroni.</summary>
    public async Task<PatroniOnNode?> PatroniAsync() =>
        topology.Layout().HasPatroni ? (await FindPatroniAsync().ConfigureAwait(false)).Found : null;

    /// <summary>Where Patroni's unit places its configuration, and that configuration if it exists.</summary>
    public async Task<(string Path, PatroniOnNode? Found)> FindPatroniAsync()
    {
        var paths = await PathsAsync().ConfigureAwait(false);
        var (name, usual) = (paths.PatroniUnit, paths.PatroniConfigFile);
        if (archive is null)
        {
            return await OnceAsync((name, usual), async () =>
            {
                var shown = await PatroniUnit.ReadAsync(node, name, cancellation).ConfigureAwait(false);
                var found = await PatroniOnNode.ReadAsync(node, shown, usual, cancellation).ConfigureAwait(false);
                return (shown.ConfigFile ?? usual, found);
            }).ConfigureAwait(false);
        }

        var unit = await UnitAsync(name).ConfigureAwait(false);
        var path = (PatroniUnit.ConfigFileIn(unit.Command) ?? usual).TrimEnd('/');
        var names = await archive.ListAsync(path, cancellation).ConfigureAwait(false);
        return (path, await PatroniOnNode.ReadAsync(node.Name, unit, path, names, ReadAsRootAsync)
            .ConfigureAwait(false));
    }

    /// <summary>The configuration on the host, which must exist. The node removes the secrets.</summary>
    public async Task<PgBackRestOnNode> PgBackRestAsync()
    {
        var sources = await MaskedPgBackRestFilesAsync().ConfigureAwait(false);
        var text = sources.Whole ?? throw ConfigurationMissing(_paths!.PgBackRestConfigFiles);
        var path = sources.Main is null ? sources.Included[0].Path : sources.Path;
        return new(path, ConfigurationText.Parse(text), PgBackRestFile.Parse(text, topology.PgBackRest!.Stanza));
    }

    /// <summary>The files on the host. The node removes the secrets.</summary>
    public async Task<PgBackRestSources> MaskedPgBackRestFilesAsync()
    {
        var files = (await PathsAsync().ConfigureAwait(false)).PgBackRestConfigFiles;
        var reader = DeploymentSession.PgBackRestOf(topology).ConfigurationOn(node);
        return await OnceAsync(files[0], () => reader.ReadSourcesAsync(files, cancellation)).ConfigureAwait(false);
    }

    /// <summary>Reads as pgBackRest's user: through a planted link, root would read what this user may not.</summary>
    public Task<PgBackRestSources> PgBackRestWithSecretsAsync() =>
        PgBackRestWithSecretsAsync(DeploymentSession.PgBackRestOf(topology).UserOn(node.Definition));

    /// <param name="user">The user that reads; null for the login user.</param>
    public async Task<PgBackRestSources> PgBackRestWithSecretsAsync(string? user)
    {
        var files = (await PathsAsync().ConfigureAwait(false)).PgBackRestConfigFiles;
        var reading = archive is null
            ? OnceAsync((files[0], user), () => PgBackRestSources.ReadAsync(node, files, user, cancellation))
            : PgBackRestSources.ReadAsync(
                files, ReadAsRootAsync, files[0] == PgBackRestSources.DefaultFile ? ListIncludedAsync : null);
        return await reading.ConfigureAwait(false);

        async Task<IReadOnlyList<string>> ListIncludedAsync() =>
            await archive.ListAsync(PgBackRestSources.Folder, cancellation).ConfigureAwait(false) ?? [];
    }

    /// <summary>The NFS export at a directory, with the archived unit that mounts it; null if there is none.</summary>
    public async Task<(string Export, string[] Files)?> ExportAtAsync(string directory)
    {
        if (archive is null)
        {
            var mounted = await RepositoryGuard.FindAsync(node, directory, cancellation).ConfigureAwait(false);
            return mounted is { Type: "nfs" or "nfs4" } ? (mounted.Source, []) : null;
        }

        foreach (var unit in archive.Paths.Where(path => path.EndsWith(".mount", StringComparison.Ordinal)))
        {
            var lines = (await ReadAsRootAsync(unit).ConfigureAwait(false) ?? "").Split('\n');
            var values = lines.Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
                .ToLookup(line => line[0], line => line[^1].TrimEnd('/'));
            if (values["Where"].Contains(directory) && values["What"].LastOrDefault() is { } export)
            {
                return (export, [unit]);
            }
        }

        return null;
    }

    public async Task<EtcdStartup> EtcdAsync()
    {
        var name = (await PathsAsync().ConfigureAwait(false)).EtcdUnit;
        var unit = await UnitAsync(name).ConfigureAwait(false);
        return await EtcdStartup.OfAsync(node.Name, unit, path => ReadAsync(path, unit.User)).ConfigureAwait(false);
    }

    /// <summary>The Zabbix server's configuration without its unit's variables; null if it has none.</summary>
    /// <param name="read">Receives the paths that are read from an archive.</param>
    public Task<ZabbixServerFile?> ZabbixFileAsync(ISet<string>? read = null)
    {
        var path = ZabbixPath(topology);
        return archive is null
            ? OnceAsync(path, () => ZabbixServerFile.ReadAsync(node, path, cancellation))
            : ZabbixServerFile.ReadAsync(path, NoteAsync, folder => archive.ListAsync(folder, cancellation));

        Task<string?> NoteAsync(string name)
        {
            read?.Add(name);
            return ReadAsRootAsync(name);
        }
    }

    /// <summary>The Zabbix server's configuration, which must exist.</summary>
    public async Task<ZabbixStartup> ZabbixAsync() =>
        (await FindZabbixAsync().ConfigureAwait(false))?.Startup ?? throw Missing(ZabbixPath(topology));

    /// <summary>The Zabbix server's configuration and the files that it was read from; null if it has none.</summary>
    public async Task<(ZabbixStartup Startup, IReadOnlyList<string> Files)?> FindZabbixAsync()
    {
        var (path, name) = (ZabbixPath(topology), (await PathsAsync().ConfigureAwait(false)).ZabbixServerUnit);
        HashSet<string> read = [path];
        if (await ZabbixFileAsync(read).ConfigureAwait(false) is not { } file)
        {
            return null;
        }

        var unit = await UnitAsync(name).ConfigureAwait(false);
        return (new ZabbixStartup(unit, path, file), [.. read, .. FilesOf(unit, name)]);
    }

    /// <summary>PgBouncer's configuration, which must exist, and the account that it runs as.</summary>
    public async Task<(PgBouncerFile File, UnitDefinition Unit, string Account)> PoolerAsync()
    {
        var (found, unit) = await FindPoolerAsync().ConfigureAwait(false);
        var file = found ?? throw Missing(topology.Pooler!.ConfigFile);
        return (file, unit, unit.User == "root" ? file["user"] ?? unit.User : unit.User);
    }

    /// <summary>PgBouncer's configuration if it exists, and its unit with the user that has read it.</summary>
    public async Task<(PgBouncerFile? File, UnitDefinition Unit)> FindPoolerAsync()
    {
        var (path, unit) = (topology.Pooler!.ConfigFile, await UnitAsync(topology.Pooler.Unit).ConfigureAwait(false));
        var user = await ReaderOfAsync(unit.User, path).ConfigureAwait(false);
        var file = await PgBouncerFile.ReadAsync(path, name => ReadAsync(name, user)).ConfigureAwait(false);
        return (file, unit with { User = user });
    }

    /// <summary>
    /// The account that reads a service's file. An init script, or a unit that is missing, names no user. The file's
    /// owner chooses further paths and addresses in it, so root must not act on them.
    /// </summary>
    public async Task<string> ReaderOfAsync(string unitUser, string path) => unitUser == "root"
        ? (await NodeFiles.StatAsync(node, path, cancellation).ConfigureAwait(false))?.Owner ?? unitUser
        : unitUser;

    /// <summary>The files through which a unit may set variables, and with them any setting of its service.</summary>
    public IEnumerable<string> FilesOf(UnitDefinition unit, string name) => archive is null
        ? unit.EnvironmentFiles
        : archive.Paths.Where(path => unit.EnvironmentFiles.Contains(path)
            || (unit.Variables.Count > 0 && path.Contains($"/system/{name}", StringComparison.Ordinal)));

    public Task<UnitDefinition> UnitAsync(string unit) => archive is null
        ? OnceAsync(unit, () => UnitDefinition.ReadAsync(node, unit, cancellation))
        : UnitDefinition.ReadAsync(node, unit, archive.Paths, ReadAsRootAsync, cancellation);

    public Task<string?> ReadAsync(string path, string user) => archive?.ReadAsync(path, cancellation)
        ?? OnceAsync((path, user), () => NodeFiles.ReadTextAsync(node, path, cancellation, user));

    /// <summary>A path without the links that the host will get from the archive.</summary>
    public string Resolve(string path) => archive?.Resolve(path) ?? path;

    private Task<string?> ReadAsRootAsync(string path) => ReadAsync(path, "root");

    private Task<T> OnceAsync<T>(object subject, Func<Task<T>> read) =>
        SettingsCache.ReadAsync((node, typeof(T), subject), read, cancellation);

    private DrException Missing(string path) =>
        NodeFileErrors.NodeFileMissing(node.Name, $"Reading {path}", "the file does not exist");

    /// <error>The node has no pgBackRest configuration file.</error>
    private DrException ConfigurationMissing(IReadOnlyList<string> paths) => DrException.Of(
        DrErrorKind.NotFound,
        node.Name,
        $"Reading {string.Join(" or ", paths)}",
        "the file does not exist",
        "Run Install-PgBackRestConfiguration.")
        .Advising(RepairCmdlets.InstallConfiguration);
}
