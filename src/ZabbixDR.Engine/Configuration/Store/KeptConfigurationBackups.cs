using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>
/// The existing archives: in the directory on the management host, and as copies on the nodes that the topology names.
/// </summary>
public static class KeptConfigurationBackups
{
    /// <summary>Lists the archives, newest first. A place that cannot be read does not affect the others.</summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="directory">The directory on this machine.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public static async Task<(IReadOnlyList<DrConfigurationBackup> Backups, IReadOnlyList<DrException> Failures)>
        ListAsync(ConfigurationArchives archives, string directory, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(archives);
        var (backups, failures) = (new List<DrConfigurationBackup>(), new List<DrException>());
        var settings = archives.Topology.Configuration;
        var onNodes = (settings?.Copies ?? []).Select(archives.Nodes.Get).ForEachAsync(
            (node, stop) => BackupsOnNode.ListAsync(node, settings!.NodeDirectory, archives.Names.OwnTimeOf, stop),
            NodeFanOut.DefaultThrottleLimit,
            cancellation);
        await foreach (var outcome in onNodes.ConfigureAwait(false))
        {
            backups.AddRange(outcome.Value ?? []);
            failures.AddRange(outcome.Failure is null ? [] : [outcome.Failure]);
        }

        await foreach (var (file, manifest, failure) in
            archives.ReadAllAsync(directory, cancellation).ConfigureAwait(false))
        {
            // The time in the name, as for the copies: both are sorted and removed by it.
            var backup = manifest?.Describe(file) ?? Describe(file, failure!);
            backups.Add(backup with { CreatedAt = archives.Names.TimeOf(file.Name)!.Value });
        }

        var ordered = archives.Names.NewestFirst(backups, backup => Path.GetFileName(backup.Path))
            .ThenBy(backup => backup.Node, StringComparer.Ordinal);
        return ([.. ordered], failures);
    }

    /// <summary>The error for a name that no archive has.</summary>
    /// <error>No place that was read has a configuration archive with this name.</error>
    public static DrException ConfigurationBackupMissing(string name) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the configuration archive {name}",
        "none of the places that were read has it",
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
}
