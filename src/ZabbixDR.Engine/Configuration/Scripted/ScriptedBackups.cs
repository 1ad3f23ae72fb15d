using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Configuration.Scripted;

/// <summary>
/// Finds the archives of an administrator's script. They are kept apart from the module's own, so no retention rule
/// sees them.
/// </summary>
public static class ScriptedBackups
{
    /// <summary>Lists them, newest first: on this machine, and where the script leaves them on each node.</summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="directory">The directory on this machine.</param>
    /// <returns>The archives, and the nodes that could not be asked.</returns>
    public static async Task<(IReadOnlyList<DrConfigurationBackup> Backups, IReadOnlyList<string> Silent)> ListAsync(
        ConfigurationArchives archives, string directory, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(archives);
        var (backups, unlisted) = await StoredBackups.ListAsync(archives.Nodes.All, ListAsync, cancellation)
            .ConfigureAwait(false);
        var silent = unlisted.ConvertAll(one => one.Node);
        foreach (var file in Here(archives, directory))
        {
            var (manifest, failure) = await DrException
                .TryAsync(() => archives.ReadManifestAsync(file.FullName, cancellation)).ConfigureAwait(false);
            backups.Add(manifest?.Describe(file) ?? ArchiveStore.Describe(file, failure!));
        }

        var marked = backups.Select(
            one => one with { HasManifest = false, CreatedAt = ScriptedName.TimeOf(one.Path)!.Value });
        return ([.. marked.OrderByDescending(one => one.CreatedAt).ThenBy(one => one.Node)], silent);
    }

    /// <summary>Those in a directory on this machine and in its folders for the nodes, newest first.</summary>
    internal static IEnumerable<FileInfo> Here(ConfigurationArchives archives, string directory) =>
        from folder in archives.Topology.Nodes.Select(node => Path.Combine(directory, node.Name)).Prepend(directory)
        where Directory.Exists(folder)
        from file in new DirectoryInfo(folder).EnumerateFiles("*", new EnumerationOptions())
        let time = ScriptedName.TimeOf(file.Name)
        where time is not null
        orderby time descending
        select file;

    // The script's folder is usually open to all, and a monitoring account may not become root.
    private static async Task<IReadOnlyList<DrConfigurationBackup>> ListAsync(
        INode node, CancellationToken cancellation)
    {
        Task<IReadOnlyList<DrConfigurationBackup>> AsAsync(string? user) => BackupsOnNode.ListAsync(
            node, ConfigurationSettings.DefaultNodeDirectory, ScriptedName.TimeOf, cancellation, user);

        try
        {
            return await AsAsync(null).ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Kind is DrErrorKind.Remote or DrErrorKind.Permission)
        {
            return await AsAsync("root").ConfigureAwait(false);
        }
    }
}
