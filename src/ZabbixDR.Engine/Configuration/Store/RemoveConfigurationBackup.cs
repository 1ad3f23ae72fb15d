using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>Removes archives from this machine and from nodes.</summary>
public static class RemoveConfigurationBackup
{
    /// <summary>Removes one archive.</summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="backup">The archive.</param>
    /// <param name="permit">The user's consent.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/> and <see cref="FileErrors"/>.</exception>
    public static async Task RunAsync(
        ConfigurationArchives archives,
        DrConfigurationBackup backup,
        ChangePermit permit,
        CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(archives);
        ArgumentNullException.ThrowIfNull(backup);
        ArgumentNullException.ThrowIfNull(permit);
        if (backup.Node is not null)
        {
            var node = archives.Nodes.Get(backup.Node);
            var changing = await archives.Nodes.ChangingAsync(node, permit, cancellation).ConfigureAwait(false);
            await changing.RunAsync(AsOwner.Remove(backup.Path), cancellation).ConfigureAwait(false);
            return;
        }

        try
        {
            File.Delete(backup.Path);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Removing the configuration archive", backup.Path, error);
        }
    }

    /// <summary>
    /// Removes the archives that are older than configuration.keepDays, in every place. Without keepDays in the
    /// topology it removes nothing.
    /// </summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="directory">The directory on this machine.</param>
    /// <param name="permit">The user's consent.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <returns>The removed archives, and the failures.</returns>
    public static async Task<(IReadOnlyList<DrConfigurationBackup> Removed, IReadOnlyList<DrException> Failures)>
        ExpireAsync(
            ConfigurationArchives archives, string directory, ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(archives);
        if (archives.Topology.Configuration?.KeepDays is not { } days)
        {
            return ([], []);
        }

        // The failures of this list are ignored: a node that cannot be listed did not receive its copy either, and that
        // was reported.
        var (kept, _) = await KeptConfigurationBackups.ListAsync(archives, directory, cancellation)
            .ConfigureAwait(false);
        var before = Clock.Now - TimeSpan.FromDays(days);
        var rules = await RetentionAsync(archives, directory, cancellation).ConfigureAwait(false);
        var chosen = await rules.ChooseAsync(kept, null, before, null, cancellation).ConfigureAwait(false);
        var (removed, failures) = (new List<DrConfigurationBackup>(), chosen.Failures.ToList());
        foreach (var backup in chosen.Removable)
        {
            try
            {
                await RunAsync(archives, backup, permit, cancellation).ConfigureAwait(false);
                removed.Add(backup);
            }
            catch (DrException failure)
            {
                failures.Add(failure);
            }
        }

        return (removed, failures);
    }

    /// <summary>
    /// The retention rules for a deployment. For each node, they keep the archive from which it would be restored.
    /// </summary>
    /// <param name="archives">The archives of the deployment.</param>
    /// <param name="directory">The directory on this machine.</param>
    /// <param name="cancellation">Ends it.</param>
    public static async Task<ConfigurationRetention> RetentionAsync(
        ConfigurationArchives archives, string directory, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(archives);
        var choices = archives.Nodes.All.Select(node => new ArchiveChoice(node, archives.Topology)).ToList();
        await foreach (var (file, manifest, _) in archives.ReadAllAsync(directory, cancellation).ConfigureAwait(false))
        {
            choices.ForEach(choice => choice.Consider(file.FullName, manifest));
        }

        var needed = choices.Select(choice => Path.GetFileName(choice.Path)).OfType<string>().ToHashSet();
        return new ConfigurationRetention(
            needed, (backup, stop) => TestConfigurationBackup.RunAsync(archives, backup.Node, backup.Path, stop));
    }

    /// <summary>The error for a command that names nothing to remove.</summary>
    /// <error>Neither a retention rule nor a file to remove was given.</error>
    public static DrException RetentionUnset() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Removing configuration archives",
        "no rule and no archive was given",
        "Give -OlderThan, -KeepLast or both, or pipe the archives to remove.");
}
