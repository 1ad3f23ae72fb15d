using ZabbixDR.Engine.Configuration.Store;

namespace ZabbixDR.Commands.Configuration;

/// <summary>Removes old configuration archives from the management host and from the nodes with copies.</summary>
/// <remarks>
/// <para>It applies the rules in each location separately: on the management host, and on each node in
/// configuration.copies. -OlderThan removes what is older than this age. -KeepLast keeps this number of the newest
/// usable archives, and everything that is newer than the oldest of them. With both, it removes only what both rules
/// allow. If you pipe archives, the rules apply only to these; without a rule, all of them are removed.</para>
/// <para>It never removes the newest complete archive in a location, nor the newest usable one, nor one that has the
/// main file of a service, such as zabbix_server.conf, which newer ones lack. A warning is shown if a rule selected one
/// of them. To find them, it reads the newest archives completely: damaged ones do not count. If a location has no
/// usable archive, it removes nothing there and reports an error (ConfigurationBackupNoneUsable).</para>
/// <para>If the topology keeps database backups beyond the retention, a complete archive from the time of each kept
/// backup stays too. If those backups cannot be read, it removes nothing (ConfigurationKeptSetsUnknown).</para>
/// <para>A file that is dated more than a day in the future does not count for -KeepLast, and no rule removes
/// it.</para>
/// </remarks>
/// <example>
/// <code>Remove-DrConfigurationBackup -OlderThan 30d -KeepLast 5 -Confirm:$false</code>
/// <para>For a schedule: removes what is older than 30 days, but keeps five usable archives in each location. Does not
/// prompt.</para>
/// </example>
/// <example>
/// <code>Get-DrConfigurationBackup | Where-Object Status -eq Partial | Remove-DrConfigurationBackup</code>
/// <para>Removes the archives on the management host that are incomplete, and prompts before each one.</para>
/// </example>
/// <seealso cref="GetDrConfigurationBackupCommand"/>
/// <seealso cref="BackupDrConfigurationCommand"/>
[Cmdlet(VerbsCommon.Remove, "DrConfigurationBackup", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrConfigurationBackup))]
public sealed class RemoveDrConfigurationBackupCommand : StoreCmdlet
{
    private readonly List<DrConfigurationBackup> _asked = [];

    /// <summary>Archives from Get-DrConfigurationBackup. Default: all archives.</summary>
    [Parameter(ValueFromPipeline = true)]
    [ValidateNotNullOrEmpty]
    [Deserialized(typeof(DrConfigurationBackup))]
    public DrConfigurationBackup[]? InputObject { get; set; }

    /// <summary>Minimum age of the archives to remove, such as 12h or 7d.</summary>
    [Parameter]
    [Duration]
    public TimeSpan? OlderThan { get; set; }

    /// <summary>Number of the newest usable archives to keep in each location, 1 or more.</summary>
    [Parameter]
    [ValidateRange(1, int.MaxValue)]
    public int? KeepLast { get; set; }

    /// <summary>Directory on the management host. Default: configuration.directory of the topology.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? Directory { get; set; }

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _asked.AddRange(InputObject ?? []);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var archives = Deployment.Configuration;
        var store = new ArchiveStore(archives, archives.Directory(FileSystemPath(Directory)));
        foreach (var scripted in _asked.Where(backup => !backup.HasManifest))
        {
            WriteWarning($"{scripted.Location} stays: a script made it. If it is not needed, delete the file.");
        }

        var own = _asked.Count > 0 ? _asked.Where(backup => backup.HasManifest) : null;
        await AskAndRemoveAsync(store, own, OlderThan, KeepLast, cancellation);
    }
}
