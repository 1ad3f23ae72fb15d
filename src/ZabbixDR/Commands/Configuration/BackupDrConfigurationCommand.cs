using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Commands.Configuration;

/// <summary>Backs up the configuration files of all nodes into one archive.</summary>
/// <remarks>
/// <para>It reads all nodes at the same time over SSH, as root, and writes one archive into configuration.directory of
/// the topology. Get-DrConfigurationPath lists what it reads. An entry is named NODE/ABSOLUTE-PATH and keeps its owner,
/// mode, links, times, ACLs and extended attributes. The first entry, manifest.json, lists for each node the requested
/// paths, missing paths, errors, the SHA-256 of each file, and what a rebuild also needs: packages, enabled units,
/// users and groups.</para>
/// <para>It follows references: it also includes the certificates, includes and scripts that units, cron jobs and
/// configuration files refer to, and records the folders that they need.</para>
/// <para>With configuration.key, it also includes the files that no package has installed, or that were changed: in
/// /etc, /usr/local, /opt, the crontabs and the folders of Zabbix. Test-DrReadiness names what did not fit.
/// configuration.hostFiles: false turns that off.</para>
/// <para>The archive contains private keys. Only its owner can read it. With configuration.key it is also encrypted and
/// protected against tampering. The printed runbook says how to open it without this module. Without a key, the
/// command writes no first archive (ConfigurationKeyRequired), and gives no node a copy with the keys of the others
/// (ConfigurationCopyNotEncrypted), unless the topology has configuration.allowUnencrypted.</para>
/// <para>It copies the archive to the nodes in configuration.copies, where each copy is verified, and returns them in
/// Copies. Then it removes archives that are older than configuration.keepDays in all locations, but never the newest
/// complete one, nor the only one with the main file of a service. With -Directory it removes nothing. If keepDays is
/// shorter than at the last expiry, it prompts. If nobody can answer, the longer time stays.</para>
/// <para>If a node no longer has the main configuration file of a service, such as zabbix_server.conf, and an older
/// archive does, the new archive is Partial. A warning says how to put the file back.</para>
/// <para>The same applies to a service outside the topology's roles, such as HAProxy, keepalived, a web server or a
/// Zabbix proxy, that is no longer enabled, or has only the default settings of its package. The last archive with that
/// service stays in use for the node, and does not expire, until the service is back or you use
/// -AcceptServiceRemoval.</para>
/// <para>A node that cannot be read is an error, and the archive of the other nodes has the status Partial. The command
/// abandons a node that stops answering during the transfer after 15 to 30 seconds, and one whose files are larger than
/// 1 GiB. It uses at most two thirds of the free disk space. Errors are reported last, so the archive is copied and old
/// ones expire even with -ErrorAction Stop.</para>
/// </remarks>
/// <example>
/// <code>Backup-DrConfiguration</code>
/// <para>Backs up the configuration of all nodes into the directory that the topology names.</para>
/// </example>
/// <example>
/// <code>Backup-DrConfiguration -Directory /mnt/usb -IncludeHostKey | Format-List Status, Reason, Path, Sha256</code>
/// <para>Writes the archive to another directory, with the SSH host keys, and shows if anything is missing from
/// it.</para>
/// </example>
/// <example>
/// <code>Backup-DrConfiguration -AcceptServiceRemoval lb-1</code>
/// <para>Backs up all nodes after you have removed a service from lb-1. A rebuild no longer brings it back.</para>
/// </example>
/// <seealso cref="GetDrConfigurationBackupCommand"/>
/// <seealso cref="GetDrConfigurationPathCommand"/>
/// <seealso cref="CompareDrConfigurationCommand"/>
/// <seealso cref="Recovery.RestoreDrConfigurationCommand"/>
[Cmdlet(VerbsData.Backup, "DrConfiguration", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(DrConfigurationBackup))]
public sealed class BackupDrConfigurationCommand : StoreCmdlet
{
    /// <summary>
    /// Directory for the archive. It is created if it does not exist. Default: configuration.directory of the topology.
    /// </summary>
    [Parameter(Position = 0)]
    [Alias("Path")]
    [ValidateNotNullOrEmpty]
    public string? Directory { get; set; }

    /// <summary>
    /// Adds the SSH host keys. With them, a rebuilt host is trusted by every client that trusted the old one. Anybody
    /// who has the archive can also impersonate the host: use it only with configuration.key.
    /// </summary>
    [Parameter]
    public SwitchParameter IncludeHostKey { get; set; }

    /// <summary>Maximum number of nodes to read at the same time, 1 to 1024. Default: 16.</summary>
    [Parameter]
    [ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = NodeFanOut.DefaultThrottleLimit;

    /// <summary>
    /// Names of the nodes from which you have removed services on purpose. This archive then defines their services.
    /// It also lets the archive of a former host expire, whose other files you have not restored.
    /// You need it only once. Do not use it for a host that came back empty.
    /// </summary>
    [Parameter, ArgumentCompleter(typeof(NodeCompleter)), ValidateNotNullOrEmpty]
    public string[] AcceptServiceRemoval { get; set; } = [];

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var archives = Deployment.Configuration;
        var directory = archives.Directory(FileSystemPath(Directory));
        List<INode> accepted = [.. AcceptServiceRemoval.Select(name => Deployment.Nodes.Get(name))];
        var store = new ArchiveStore(archives, directory);
        store.RequireProtection();
        var target = directory + store.DescribeKeeping(expires: Directory is null);
        if (Directory is null)
        {
            await RequireInService.RunAsync(Deployment, "Backing up the configuration", cancellation);
        }

        if (AskToChange(target, $"Write the configuration of {Deployment.Topology.Nodes.Count} nodes")
            is not { } permit)
        {
            return;
        }

        using var progress = Progress("Backing up configuration");
        var outcome = await BackUpConfiguration.RunAsync(
            archives, directory, IncludeHostKey, ThrottleLimit, progress, cancellation, accepted);
        WriteFailuresLast(outcome.Failures);
        foreach (var lost in outcome.Lost)
        {
            WriteWarning(lost);
        }

        if (outcome.Backup is not { } backup)
        {
            return;
        }

        var copies = await store.CopyAsync(backup.Path, backup.Sha256!, permit, cancellation);
        WriteFailuresLast(copies.Select(copy => copy.Failure).OfType<DrException>());
        WriteObject(backup with { Copies = [.. copies.Where(copy => copy.Failure is null).Select(copy => copy.Node)] });
        if (Directory is null)
        {
            await RecordKeptSetsAsync(marked: null, permit, cancellation);
            await ExpireAsync(store, permit, cancellation);
        }
    }
}
