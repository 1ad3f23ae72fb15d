using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>
/// Copies an archive from this machine to the nodes that the topology names. Each node verifies its copy.
/// </summary>
public static class CopyConfigurationBackup
{
    /// <summary>Copies to all nodes at once. A failing node affects only its own copy.</summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="backup">The archive, with its SHA-256.</param>
    /// <param name="permit">The user's consent.</param>
    /// <param name="cancellation">Ends it. An unfinished copy is removed.</param>
    /// <returns>The archive with the names of the nodes that have a copy, and the failures.</returns>
    public static async Task<(DrConfigurationBackup Backup, IReadOnlyList<DrException> Failures)> RunAsync(
        ConfigurationArchives archives,
        DrConfigurationBackup backup,
        ChangePermit permit,
        CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(archives);
        ArgumentNullException.ThrowIfNull(backup);
        var (copies, failures) = (new List<string>(), new List<DrException>());
        var places = (archives.Topology.Configuration?.Copies ?? []).Select(archives.Nodes.Get);
        var outcomes = places.ForEachAsync(
            (node, stop) => CopyAsync(archives, node, backup, permit, stop),
            NodeFanOut.DefaultThrottleLimit,
            cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            copies.AddRange(outcome.Value is { } name ? [name] : []);
            failures.AddRange(outcome.Failure is { } failure ? [failure] : []);
        }

        return (backup with { Copies = copies }, failures);
    }

    private static async Task<string> CopyAsync(
        ConfigurationArchives archives,
        INode node,
        DrConfigurationBackup backup,
        ChangePermit permit,
        CancellationToken cancellation)
    {
        var path = $"{archives.Topology.Configuration!.NodeDirectory.TrimEnd('/')}/{Path.GetFileName(backup.Path)}";
        var changing = await archives.Nodes.ChangingAsync(node, permit, cancellation).ConfigureAwait(false);
        try
        {
            var file = new FileStream(backup.Path, FileMode.Open, FileAccess.Read, FileShare.Read);
            await using (file.ConfigureAwait(false))
            {
                var found = await CopyToNode.RunAsync(changing, path, file, cancellation).ConfigureAwait(false);
                return found == backup.Sha256 ? node.Name : throw ConfigurationCopyWrong(node.Name, path);
            }
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Copying the configuration archive", backup.Path, error);
        }
    }

    /// <error>The copy of a configuration archive on a node has a wrong SHA-256.</error>
    private static DrException ConfigurationCopyWrong(string node, string path) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Verifying the copy {path}",
        "its SHA-256 is not that of the archive",
        "Remove the copy. Check the memory and the storage of that node.");
}
