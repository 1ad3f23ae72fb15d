using ZabbixDR.Engine.Configuration.Scripted;
using ZabbixDR.Engine.Configuration.Store;

namespace ZabbixDR.Commands.Configuration;

/// <summary>
/// Gets the configuration archives on the management host and their copies on the nodes, newest first.
/// </summary>
/// <remarks>
/// <para>It lists the archives that Backup-DrConfiguration wrote for this deployment: in configuration.directory on the
/// management host, and in configuration.nodeDirectory on the nodes in configuration.copies.</para>
/// <para>It reads the manifest of each archive on the management host. An encrypted archive is authenticated first, so
/// one that was changed is Damaged. Copies on nodes and in repositories are listed and not opened. Their Status is
/// Unread, which the table shows as "(not tested)". A node that cannot be queried is an error; the others are still
/// listed.</para>
/// <para>They are sorted by the time in their names. An archive with a time in the future was made while a clock was
/// wrong, and is listed last.</para>
/// <para>After them come the archives of a backup script, zabbix-config-YYYYMMDD_HHMMSS.tar.gz: in the same directory
/// here, and in /var/backups/zabbix-config on every node. Their HasManifest is false, and the time in their names is
/// read as UTC. They can be tested, compared and restored, and are never removed.</para>
/// <para>After a change of configuration.key, older archives are still intact, but cannot be authenticated. They are
/// Damaged if they were encrypted with the former key, and NotEncrypted if there was none. To use them, give -Topology
/// a file with the former setting.</para>
/// </remarks>
/// <example>
/// <code>Get-DrConfigurationBackup</code>
/// <para>Lists all archives and copies.</para>
/// </example>
/// <example>
/// <code>Get-DrConfigurationBackup | Test-DrConfigurationBackup | Where-Object Status -ne Complete</code>
/// <para>Reads all archives completely, and shows those with a fault or a gap.</para>
/// </example>
/// <seealso cref="BackupDrConfigurationCommand"/>
/// <seealso cref="TestDrConfigurationBackupCommand"/>
/// <seealso cref="RemoveDrConfigurationBackupCommand"/>
/// <seealso cref="Recovery.RestoreDrConfigurationCommand"/>
[Cmdlet(VerbsCommon.Get, "DrConfigurationBackup")]
[OutputType(typeof(DrConfigurationBackup))]
public sealed class GetDrConfigurationBackupCommand : NamedCmdlet
{
    /// <summary>Names of the files. Wildcards are permitted. Default: all files.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.ConfigurationBackup)]
    [ArgumentCompleter(typeof(ConfigurationBackupCompleter))]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[]? Name { get; set; }

    /// <summary>Directory on the management host. Default: configuration.directory of the topology.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? Directory { get; set; }

    /// <inheritdoc/>
    protected override string[]? Given => Name;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var archives = Deployment.Configuration;
        var directory = archives.Directory(FileSystemPath(Directory));
        var (backups, failures) = await new ArchiveStore(archives, directory).ListAsync(verify: false, cancellation);
        foreach (var failure in failures)
        {
            WriteFailure(failure);
        }

        var (scripted, silent) = await ScriptedBackups.ListAsync(archives, directory, cancellation);
        if (silent.Except(failures.Select(failure => failure.Node)).ToList() is [_, ..] unasked)
        {
            WriteWarning($"Archives of backup scripts could not be listed on {string.Join(", ", unasked)}.");
        }

        var named = Names.Choose(
            backups.Concat(scripted).ToList(),
            NamesOf,
            name => WriteFailure(ArchiveStore.ConfigurationBackupMissing(name)));
        WriteObject(named, enumerateCollection: true);
    }

    private static IEnumerable<string?> NamesOf(DrConfigurationBackup backup) =>
        [Path.GetFileName(backup.Path), backup.Path];
}
