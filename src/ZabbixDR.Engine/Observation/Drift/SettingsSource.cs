using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>Finds the configuration of each service as the service does: on the host, or in an archive.</summary>
/// <param name="paths">Its paths and units.</param>
/// <param name="archive">The archived files; null to read those of the host.</param>
internal sealed class SettingsSource(
    INode node, NodePaths paths, IArchivedFiles? archive, CancellationToken cancellation)
{
    public Task<string?> ReadAsync(string path, string user) =>
        archive?.ReadAsync(path, cancellation) ?? NodeFiles.ReadTextAsync(node, path, cancellation, user);

    /// <summary>A path without the links that the host will get from the archive.</summary>
    public string Resolve(string path) => archive?.Resolve(path) ?? path;

    /// <summary>Where Patroni's unit places its configuration, and that configuration if it exists.</summary>
    public async Task<(string Path, PatroniOnNode? Found)> PatroniAsync()
    {
        if (archive is null)
        {
            var shown = await PatroniUnit.ReadAsync(node, paths.PatroniUnit, cancellation).ConfigureAwait(false);
            var found = await PatroniOnNode.ReadAsync(node, shown, paths.PatroniConfigFile, cancellation)
                .ConfigureAwait(false);
            return (shown.ConfigFile ?? paths.PatroniConfigFile, found);
        }

        var unit = await UnitAsync(paths.PatroniUnit).ConfigureAwait(false);
        var path = (PatroniUnit.ConfigFileIn(unit.Command) ?? paths.PatroniConfigFile).TrimEnd('/');
        var names = await archive.ListAsync(path, cancellation).ConfigureAwait(false);
        return (path, await PatroniOnNode.ReadAsync(node.Name, unit, path, names, ReadAsRootAsync)
            .ConfigureAwait(false));
    }

    public Task<PgBackRestSources> PgBackRestAsync(string user)
    {
        var files = paths.PgBackRestConfigFiles;
        return archive is null
            ? PgBackRestSources.ReadAsync(node, files, user, cancellation)
            : PgBackRestSources.ReadAsync(
                files, ReadAsRootAsync, files[0] == PgBackRestSources.DefaultFile ? ListIncludedAsync : null);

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
        var unit = await UnitAsync(paths.EtcdUnit).ConfigureAwait(false);
        return await EtcdStartup.OfAsync(node.Name, unit, path => ReadAsync(path, unit.User)).ConfigureAwait(false);
    }

    /// <summary>The Zabbix server's configuration and the files that it was read from; null if it has none.</summary>
    public async Task<(ZabbixStartup Startup, IReadOnlyList<string> Files)?> ZabbixAsync()
    {
        var path = paths.ZabbixServerConfigFile;
        HashSet<string> read = [path];
        var reading = archive is null
            ? ZabbixServerFile.ReadAsync(node, path, cancellation)
            : ZabbixServerFile.ReadAsync(path, NoteAsync, folder => archive.ListAsync(folder, cancellation));
        if (await reading.ConfigureAwait(false) is not { } file)
        {
            return null;
        }

        var unit = await UnitAsync(paths.ZabbixServerUnit).ConfigureAwait(false);
        return (new ZabbixStartup(unit, path, file), [.. read, .. FilesOf(unit, paths.ZabbixServerUnit)]);

        Task<string?> NoteAsync(string name)
        {
            read.Add(name);
            return ReadAsRootAsync(name);
        }
    }

    /// <summary>The files through which a unit may set variables, and with them any setting of its service.</summary>
    public IEnumerable<string> FilesOf(UnitDefinition unit, string name) => archive is null
        ? unit.EnvironmentFiles
        : archive.Paths.Where(path => unit.EnvironmentFiles.Contains(path)
            || (unit.Variables.Count > 0 && path.Contains($"/system/{name}", StringComparison.Ordinal)));

    public Task<UnitDefinition> UnitAsync(string unit) =>
        UnitDefinition.ReadAsync(node, unit, archive?.Paths ?? [], ReadAsRootAsync, cancellation);

    private Task<string?> ReadAsRootAsync(string path) => ReadAsync(path, "root");
}
