using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Scripted;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>Fetches a copy of an archive from a node. A comparison or a restore needs it on this machine.</summary>
public static class FetchConfigurationBackup
{
    /// <summary>Tells on which node an archive is; null if it is on this machine.</summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="location">A path on this machine, or NODE:PATH.</param>
    public static string? NodeOf(ConfigurationArchives archives, string location)
    {
        ArgumentNullException.ThrowIfNull(archives);
        ArgumentNullException.ThrowIfNull(location);
        var end = location.IndexOf(":/", StringComparison.Ordinal);
        return end < 0 ? null : archives.Topology.Nodes.FirstOrDefault(node => node.Name == location[..end])?.Name;
    }

    /// <summary>Fetches the copy into a directory, unless the same file is there already.</summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="location">NODE:PATH.</param>
    /// <param name="directory">The directory on this machine. It is created if it is missing.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="cancellation">Ends it. An unfinished file is removed.</param>
    /// <returns>The path of the file on this machine.</returns>
    /// <exception cref="DrException">Those of <see cref="FetchFile"/>.</exception>
    public static Task<string> RunAsync(
        ConfigurationArchives archives,
        string location,
        string directory,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(progress);
        var node = archives.Nodes.Get(NodeOf(archives, location)!);
        BackUpConfiguration.MakeDirectory(directory);

        // A script's archives have the same name on every node, and do not say which node they are of.
        if (ScriptedName.TimeOf(location) is not null)
        {
            directory = Path.Combine(directory, node.Name);
            BackUpConfiguration.MakeDirectory(directory);
        }

        var extension = ArchiveName.IsSealed(location) ? ArchiveName.SealedExtension : ArchiveName.Extension;
        return FetchFile.RunAsync(
            node, location[(node.Name.Length + 1)..], directory, extension, progress, cancellation);
    }
}
