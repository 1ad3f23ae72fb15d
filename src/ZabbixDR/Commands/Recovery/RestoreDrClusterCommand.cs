using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Recovery.Everything;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Rebuilds the whole deployment on new hosts, when only the backups are left.</summary>
/// <remarks>
/// <para>Use it when all nodes are lost. You need the backup repository, one archive of Backup-DrConfiguration, the
/// topology file and its secrets. Give the new hosts the names of the old ones, install the same
/// packages, mount the repository, and let the management host log in: known_hosts needs the new host keys.</para>
/// <para>It works in two runs, and prompts before each one. The first restores the configuration files, which
/// pgBackRest needs to read the repository. The second restores everything else. With -RepositoryTime, one more run
/// between them brings the deleted objects back. -WhatIf shows only the next run, and changes nothing. how-it-works.md
/// explains the steps (see about_ZabbixDR_Recovery).</para>
/// <para>What was committed after the last archived WAL segment is lost. The command refuses if a part of the
/// deployment still works (DeploymentNotLost), if packages are missing (HostsNotPrepared), or if the WAL archive has
/// several timelines that could be the right one (RecoveryPathAmbiguous).</para>
/// <para>The recovered data must pass the same acceptance test as in Restore-PgPointInTime, or no service starts on
/// it. If the new hosts have a newer major version of Zabbix, the command refuses (ZabbixWouldUpgrade) unless you give
/// -UpgradeSchema or -LeaveZabbixStopped.</para>
/// <para>Data from the past is prepared as in Restore-PgPointInTime. No pending remote command runs, all sessions end,
/// and retention that would delete recovered data is suspended. The result lists the logins to review.
/// If the old data has survived on the host, the history and trends since the target are copied from it.</para>
/// <para>Each run has a journal, and holds the deployment's lock. If one is interrupted or fails, resume it with
/// Resume-DrRun. If it was the first one, run this command again afterwards. Until the second run starts them, the
/// services stay off, also after a reboot.</para>
/// <para>For a single PostgreSQL server, use it when the database host is lost. The empty instance that Debian's
/// package has created is stopped and moved aside. Another host that has survived keeps its files, and its Zabbix
/// server is restarted.</para>
/// <para>Mount the data and WAL volumes first if they have survived. A single server's data that continues the archive
/// is then recovered where it is, and no backup is restored, unless you name a time or a backup set. Other data is
/// moved aside. In both cases, a recovery to the latest state first archives the WAL that the primary has left.</para>
/// <para>To go back to a set from before a major upgrade of PostgreSQL, stop the deployment, and put the set's version
/// into the topology file. The command returns the stanza to that version before its backup. The backups of the newer
/// version then expire under the retention.</para>
/// <para>If a host has a new address, change it in the topology file first. The command replaces the old one in the
/// settings of the services, and -WhatIf shows each line. It refuses if a certificate or a network in pg_hba does not
/// match the new address (NewAddressNotAccepted), or if the old host still answers (OldHostAnswers).</para>
/// </remarks>
/// <example>
/// <code>Restore-DrCluster -WhatIf</code>
/// <para>Shows which configuration files would be restored; once they are in place, shows all other steps.</para>
/// </example>
/// <example>
/// <code>Restore-DrCluster -Node pg-siteA</code>
/// <para>Rebuilds everything. pg-siteA becomes the primary.</para>
/// </example>
/// <example>
/// <code>Restore-DrCluster -TargetTime '2026-03-14 02:40:00+00'</code>
/// <para>Rebuilds everything as it was before an attack.</para>
/// </example>
/// <example>
/// <code>Restore-DrCluster -Immediate -BackupSet 20260101-010000F</code>
/// <para>Rebuilds everything as it was at the end of a kept backup, with the configuration from its time.</para>
/// </example>
/// <example>
/// <code>Restore-DrCluster -RepositoryTime '2026-03-14 02:40:00+00'</code>
/// <para>Rebuilds everything from a bucket whose objects were deleted after this time.</para>
/// </example>
/// <example>
/// <code>Restore-DrCluster -ArchivePath /mnt/usb/zabbix-config-prod-20260314T030000Z.tar.gz.enc</code>
/// <para>Rebuilds everything from a new management host, with a configuration archive that you kept elsewhere.</para>
/// </example>
/// <example>
/// <code>Restore-DrCluster -Repository 2 -TargetTimeline 4</code>
/// <para>Rebuilds everything from the second repository, and follows timeline 4.</para>
/// </example>
/// <seealso cref="RestoreDrSiteCommand"/>
/// <seealso cref="Configuration.GetDrConfigurationBackupCommand"/>
/// <seealso cref="GetPgRecoveryWindowCommand"/>
/// <seealso cref="Runs.ResumeDrRunCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsData.Restore, "DrCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrRun))]
public sealed class RestoreDrClusterCommand : RebuildTargetCmdlet
{
    /// <summary>Node on which PostgreSQL is restored. It becomes the primary. Default: the first one.</summary>
    [Parameter(Position = 0), ArgumentCompleter(typeof(NodeCompleter)), ValidateNotNullOrEmpty]
    public string? Node { get; set; }

    /// <summary>
    /// Path of the configuration archive, or NODE:PATH of a copy, as in Location of Get-DrConfigurationBackup. Default:
    /// for each node, the newest one in configuration.directory that has its files.
    /// </summary>
    [Parameter, ArgumentCompleter(typeof(ConfigurationBackupCompleter)), ValidateNotNullOrEmpty]
    public string? ArchivePath { get; set; }

    /// <summary>
    /// For a bucket with versioning: a time before its objects were deleted or overwritten, with its offset. An
    /// additional run between the other two restores what the bucket contained at that time. It removes no version that
    /// has data.
    /// </summary>
    [Parameter, Moment, ValidateNotNullOrEmpty]
    public string? RepositoryTime { get; set; }

    /// <summary>Recovers up to a missing or damaged WAL segment, and loses what was archived after it.</summary>
    [Parameter]
    public SwitchParameter StopAtWalGap { get; set; }

    /// <summary>
    /// For hosts at new addresses: for each pg_hba rule that allowed an old address through its network, adds a copy
    /// for only the new address. Without it, the command names these rules and changes nothing.
    /// </summary>
    [Parameter]
    public SwitchParameter AdmitNewAddress { get; set; }

    /// <summary>
    /// Puts the recovered data into service even if tables or indexes are damaged, could not be checked, or are
    /// empty because they are unlogged. The result then says so.
    /// </summary>
    [Parameter]
    public SwitchParameter AcceptDamage { get; set; }

    /// <summary>
    /// Leaves the Zabbix servers stopped, also after a reboot. Their next start enables them again. Use it if the new
    /// hosts have a newer major version of Zabbix, and you do not want to upgrade yet.
    /// </summary>
    [Parameter]
    public SwitchParameter LeaveZabbixStopped { get; set; }

    /// <summary>Lets a newer major version of Zabbix upgrade the schema, after a full backup.</summary>
    [Parameter]
    public SwitchParameter UpgradeSchema { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var request = RequestFor(Node) with
        {
            ArchivePath = ArchivePath,
            StopAtWalGap = StopAtWalGap,
            AdmitNewAddress = AdmitNewAddress,
            AcceptDamage = AcceptDamage,
            LeaveZabbixStopped = LeaveZabbixStopped,
            UpgradeSchema = UpgradeSchema,
        };
        ClusterRestorePlan.Check(Deployment, request);
        await EarlierDatabase.RequireVersionAsync(Deployment, request, cancellation);
        UndeleteRequest? undelete = null;
        if (RepositoryTime is not null)
        {
            undelete = new UndeleteRequest(Parse(RepositoryTime), request.Repository, Node);
            request = request with { Repository = UndeletePlan.Check(Deployment, undelete).Number };
        }

        var archives = await FindArchivesAsync(ArchivePath, Deployment.Nodes.All, cancellation, before: request.AsOf);

        var hostFiles = request.Files(ArchiveOfNodes.ByNode(archives));
        var files = await HostFilesPlan.MakeAsync(Deployment, hostFiles, cancellation);
        WarnOfWhatIsLeft(files);
        if (files.Steps.Count > 0 && !await RunPlanAsync(files, details: null, cancellation))
        {
            return;
        }

        if (undelete is not null
            && await PlanAsync(UndeletePlan.MakeAsync(Deployment, undelete, cancellation)) is { Steps: not [] } objects
            && !await RunPlanAsync(objects, details: null, cancellation))
        {
            return;
        }

        await FetchSnapshotAsync(request.AsOf, cancellation);
        var plan = await PlanAsync(
            ClusterRestorePlan.MakeAsync(Deployment, request with { Archives = hostFiles.Archives }, cancellation));
        if (request.AsOf is not null && ClusterRestorePlan.SettingsOf(plan) is { } source)
        {
            Say($"Patroni's settings are the last ones before the target: {source}.");
        }

        WarnOfWhatIsLeft(plan);
        await RunPlanAsync(plan, details: null, cancellation);

        async Task<DrPlan> PlanAsync(Task<DrPlan> planning)
        {
            var (made, refusal) = await DrException.TryAsync(() => planning);
            return made ?? throw (files.Steps.Count > 0 ? ClusterRestorePlan.AfterFiles(refusal!) : refusal!);
        }
    }
}
