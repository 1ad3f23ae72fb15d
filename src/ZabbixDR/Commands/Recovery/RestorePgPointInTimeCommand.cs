using ZabbixDR.Engine.Recovery.PointInTime;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Restores PostgreSQL to a point in time, and puts the recovered data into service.</summary>
/// <remarks>
/// <para>Use it to undo committed changes: a dropped table, a mass delete, a broken upgrade. -WhatIf shows the whole
/// plan with its commands and changes nothing. The Loses line says what will be lost.</para>
/// <para>Before it stops anything, it checks these points and refuses if one of them fails:</para>
/// <list type="bullet">
/// <item>The target can be reached (RecoveryTargetUnreachable): a backup set was complete by then, and the archive has
/// all WAL from there to a commit after the target. If there is a WAL gap, the error names the first missing
/// segment.</item>
/// <item>The backup set belongs to this database (OtherDatabase).</item>
/// <item>There is enough disk space for it beside the data in use (DataRoomMissing), and 5% of the file system stays
/// free. If the copy needs more while it recovers, it is removed, and the service keeps running (CopyTooLarge).</item>
/// <item>It is clear which server accepts writes (PrimaryUnknown, SeveralServersWrite), and every node can be reached.
/// On a cluster, Patroni is not paused (ClusterPaused), and etcd works (EtcdHasNoHealthyMember). If one of its sites is
/// lost, confirm with -Fenced that it stays powered off: the recovery then continues without it
/// (ServerNotFenced).</item>
/// <item>The data directory can be renamed: neither it nor its pg_wal is a mount point, and it has no tablespaces
/// (DataDirectoryUnfit). Otherwise use -InPlace.</item>
/// <item>If pg_wal is a link, its volume is mounted and writable (WalVolumeNotMounted, WalFolderUnusable). The link is
/// the same afterwards, and the old WAL moves into the old data.</item>
/// </list>
/// <para>The recovery follows the timeline that the database is on, as its servers report. It follows another one, such
/// as that of a test restore that archived into the same stanza, only if -TargetTimeline names it. If an earlier
/// recovery has undone the data of the target time, there are two possible results, and -TargetTimeline must say which
/// one you want (RecoveryPathAmbiguous). Damaged sets are skipped, unless -BackupSet names one.</para>
/// <para>The backup is recovered beside the data in use, while production keeps running. Only the cutover is an outage:
/// a few seconds, however large the database is. how-it-works.md explains the steps (see
/// about_ZabbixDR_Recovery).</para>
/// <para>The recovered data must pass an acceptance test, or the run stops before the cutover. With -Latest, the replay
/// must reach the last commit in the WAL (LastCommitMissed). The tables and indexes of Zabbix's database must be
/// readable (RecoveredDataDamaged). The error names an older backup set, a repair, or the switch that accepts the
/// result.</para>
/// <para>Before the cutover you are asked whether to continue. You see the changes in Zabbix that are undone, which
/// hosts, templates and tables come back and which are lost, and the alerts and retention jobs that will run. The
/// Details choice shows a command to inspect the data. If you answer No, the copy is removed. If a recovered table,
/// host or template is deleted again before the run ends, for example by a retention job, the command returns its
/// result and the error RecoveredDataMissing.</para>
/// <para>By default, the recovery takes back only the mistake. It keeps the history and trends, repeats no action that
/// has run, revives no revoked login, and suspends retention that would delete recovered data. It refuses to roll
/// another database back unless you name it (OtherDatabasesAffected).</para>
/// <para>With -Confirm:$false, you are not asked, and get the losses and risks as warnings. The result has everything,
/// as Findings. If the recovered schema belongs to a different Zabbix version than the installed servers, such a run
/// rolls itself back (ZabbixSchemaDiffers), unless you specify -LeaveZabbixStopped.</para>
/// <para>With -StopFirst or -InPlace, with -Latest on the current timeline, or if no server accepts writes, the service
/// is stopped before the restore, and you are not asked a second time. The outage then lasts for the whole recovery.
/// The plan shows what is stopped, and when. Zabbix proxies buffer their values during an outage, for one hour by
/// default (ProxyOfflineBuffer). The database roles keep their current passwords, because the services log in
/// with them.</para>
/// <para>The old data stays on the recovered node as DATADIRECTORY.before-RUN. Get-PgKeptData lists it, and
/// Remove-PgKeptData removes it. Until the run begins to start PostgreSQL (on a cluster, Patroni) on the recovered
/// data, you can roll back with Undo-DrRun. The run has a journal on the management host and on the nodes, and holds
/// the deployment's lock. Scheduled backups do not run meanwhile. If it is interrupted or fails, resume it with
/// Resume-DrRun.</para>
/// <para>A single server keeps its current settings. With -Latest, the WAL that it has not archived is saved first, and
/// replayed too. If it has a standby, the command refuses (StandbyAttached) unless you specify -AcceptStandbyRebuild.
/// With -InPlace, it cannot be rolled back once the restore has begun.</para>
/// <para>To find a transaction or a restore point, the command reads all archived WAL, from the end backwards. This can
/// take a long time.</para>
/// </remarks>
/// <example>
/// <code>Restore-PgPointInTime -TargetTime '2026-03-14 02:40:00+00' -WhatIf</code>
/// <para>Shows how the database would be restored to this time.</para>
/// </example>
/// <example>
/// <code>Restore-PgPointInTime -TargetTime '2026-03-14 03:40' -TimeZone Europe/Berlin</code>
/// <para>Restores it to a time given in Berlin local time.</para>
/// </example>
/// <example>
/// <code>Restore-PgPointInTime -TargetXid 48112 -Exclusive</code>
/// <para>Restores it to just before a transaction.</para>
/// </example>
/// <example>
/// <code>Restore-PgPointInTime -TargetXid 48112 -Exclusive -SkipHistory</code>
/// <para>Also gives up the values that Zabbix has collected since that transaction.</para>
/// </example>
/// <example>
/// <code>Get-PgBackRestBackup -Type Full -Latest | Restore-PgPointInTime</code>
/// <para>Restores it to the end of the newest full backup.</para>
/// </example>
/// <example>
/// <code>Restore-PgPointInTime '2026-03-14 02:40:00+00' -Fenced A</code>
/// <para>Restores a cluster at the other site, while site A is lost.</para>
/// </example>
/// <example>
/// <code>
/// Find-PgRecoveryTarget -After (Get-Date).AddHours(-2) -Name web01 -Table hosts |
///     Select-Object -Last 1 | Restore-PgPointInTime -Exclusive
/// </code>
/// <para>Finds the transaction of the last two hours that deleted host web01, and recovers to just before it.</para>
/// </example>
/// <example>
/// <code>Restore-PgPointInTime -TargetName before-upgrade -LeaveZabbixStopped</code>
/// <para>Rolls a failed upgrade back to a restore point of New-PgRestorePoint. You then install the old packages, and
/// start Zabbix.</para>
/// </example>
/// <example>
/// <code>(Restore-PgPointInTime '2026-03-14 02:40:00+00' -HoldAlerts -SuspendRetention -Confirm:$false).Findings</code>
/// <para>Recovers without old alerts and without retention, and lists what came back.</para>
/// </example>
/// <example>
/// <code>Restore-PgPointInTime -Latest -Node pg-siteA</code>
/// <para>Recovers to the end of the archived WAL, after the data on all servers was lost or damaged. The service is
/// down for the whole recovery.</para>
/// </example>
/// <example>
/// <code>Restore-PgPointInTime '2026-03-14 02:40:00+00' -InPlace</code>
/// <para>Restores over the data in use, on a node without disk space for a second copy. The service is down for the
/// whole recovery.</para>
/// </example>
/// <seealso cref="FindPgRecoveryTargetCommand"/>
/// <seealso cref="TestPgRecoveryTargetCommand"/>
/// <seealso cref="RestorePgTableCommand"/>
/// <seealso cref="Runs.ResumeDrRunCommand"/>
/// <seealso cref="Runs.UndoDrRunCommand"/>
/// <seealso cref="GetPgKeptDataCommand"/>
/// <seealso cref="RestoreZabbixHistoryCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(
    VerbsData.Restore, "PgPointInTime",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = "Time")]
[OutputType(typeof(PgPointInTimeRestore))]
public sealed class RestorePgPointInTimeCommand : PreparingRecoveryCmdlet
{
    /// <summary>
    /// Node to recover on. Default: the server that accepts writes, or the only one that is not fenced. This server is
    /// the primary afterwards.
    /// </summary>
    [Parameter, ArgumentCompleter(typeof(NodeCompleter)), ValidateNotNullOrEmpty]
    public string? Node { get; set; }

    /// <summary>
    /// Sites or nodes that do not answer. You have made sure that they stay powered off or disconnected. The recovery
    /// leaves them out.
    /// </summary>
    [Parameter, TargetName(TargetKind.Site), ArgumentCompleter(typeof(SiteCompleter)), ValidateNotNullOrEmpty]
    public string[] Fenced { get; set; } = [];

    /// <summary>
    /// Stops Zabbix and PostgreSQL before the restore, so that no more writes are made that the recovery undoes. The
    /// outage is then as long as the whole recovery.
    /// </summary>
    [Parameter]
    public SwitchParameter StopFirst { get; set; }

    /// <summary>
    /// Stops at a missing or damaged WAL segment before the target, and loses the rest. The WAL is read first, so that
    /// the confirmation prompt shows what is lost.
    /// </summary>
    [Parameter(ParameterSetName = "Time")]
    [Parameter(ParameterSetName = "Lsn")]
    [Parameter(ParameterSetName = "Latest")]
    public SwitchParameter StopAtWalGap { get; set; }

    /// <summary>
    /// Restores over the data in use (pgBackRest's --delta), for a node without disk space for a second copy, or with a
    /// data directory that cannot be renamed. Stops the service first. The old data is then only on a cluster's
    /// standbys; a single server loses it.
    /// </summary>
    [Parameter]
    public SwitchParameter InPlace { get; set; }

    /// <summary>
    /// Password with which the last super admin logs in if otherwise none could: the Current one, or the Recovered one
    /// of the target. Default: you are asked, and a run with -Confirm:$false stops before the cutover.
    /// </summary>
    [Parameter]
    public TrustedPassword? TrustedPassword { get; set; }

    /// <summary>Names of the other databases in the instance. You accept that they lose their later commits.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string[]? RollBackDatabase { get; set; }

    /// <summary>
    /// Does not start the Zabbix servers afterwards. Use it for data of another Zabbix version: install that version,
    /// and start them yourself. Until then, a reboot does not start a server of another version than the data.
    /// </summary>
    [Parameter]
    public SwitchParameter LeaveZabbixStopped { get; set; }

    /// <summary>Items whose history is not copied, as /HOST/KEY. An asterisk matches any text.</summary>
    [Parameter, ValidateNotNullOrEmpty, Form(TextForm.ZabbixItem)]
    public string[] ExcludeItem { get; set; } = [];

    /// <summary>
    /// Recovers a single server even though it has a standby, which you then rebuild by hand. If commits wait for that
    /// standby, the recovery turns this off. A cluster does not need this switch: its replicas are rebuilt.
    /// </summary>
    [Parameter]
    public SwitchParameter AcceptStandbyRebuild { get; set; }

    /// <summary>
    /// Puts the recovered data into service even if tables or indexes are damaged, could not be checked, or are
    /// empty because they are unlogged. The result then says so.
    /// </summary>
    [Parameter]
    public SwitchParameter AcceptDamage { get; set; }

    /// <inheritdoc/>
    protected override bool TakesOneInput => true;

    /// <inheritdoc/>
    protected override async Task ProcessTargetAsync(CancellationToken cancellation)
    {
        if (ParameterSetName == "Xid" && !MyInvocation.BoundParameters.ContainsKey(nameof(Exclusive)))
        {
            throw ExclusiveMissing(TargetXid);
        }

        var (target, set, repository, timeline) = GivenPoint();
        var request = new PointInTimeRequest(target, set, repository, timeline, Node)
        {
            Fenced = Fenced,
            StopFirst = StopFirst,
            StopAtWalGap = StopAtWalGap,
            InPlace = InPlace,
            TrustedPassword = TrustedPassword,
            RolledBackDatabases = RollBackDatabase,
            LeaveZabbixStopped = LeaveZabbixStopped,
            ExcludedItems = ExcludeItem,
            AcceptStandbyRebuild = AcceptStandbyRebuild,
            AcceptDamage = AcceptDamage,
        };
        var plan = await PointInTimePlan.MakeAsync(Deployment, WithPreparation(request), cancellation);
        await LostSlots.WarnAsync(Deployment, plan, Messages(), cancellation);
        await RunPlanAsync(plan, details: null, cancellation);
    }
}
