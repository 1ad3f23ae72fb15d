using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Snapshots;

namespace ZabbixDR.Commands.Recovery;

/// <summary>
/// Restores the whole etcd cluster from a snapshot, or creates a fresh one for Patroni, and reconnects Patroni to it.
/// </summary>
/// <remarks>
/// <para>Use it if etcd has lost its data on all members, or must return to an earlier state. -WhatIf shows the whole
/// plan with its commands and changes nothing.</para>
/// <para>Before it changes anything, it checks these points and refuses if one of them fails:</para>
/// <list type="bullet">
/// <item>The snapshot is undamaged (SnapshotNotRestorable), belongs to this deployment (SnapshotOfAnotherCluster), and
/// contains the user with which the topology logs in (SnapshotWithoutUser). To find its deployment, the command
/// compares Patroni's key initialize with PostgreSQL's system identifier.</item>
/// <item>Patroni can log in with the users of the snapshot (SnapshotWithoutPatroniUser, SnapshotPasswordDiffers).
/// No switch skips this.</item>
/// <item>If etcd is running, it accepts the topology's login and permits the changes (EtcdRefusesUs,
/// EtcdPermissionDenied).</item>
/// <item>Every member has its unit, its data directory, the etcd tool (EtcdToolMissing) and enough disk space
/// (EtcdRoomMissing).</item>
/// <item>It is clear which PostgreSQL server accepts writes, or has the newest data (SeveralServersWrite,
/// PostgresUnknown, NewestDataUnclear).</item>
/// </list>
/// <para>After a reboot without etcd, Patroni starts no PostgreSQL. The command then measures where the WAL of each
/// server ends, compares that with the WAL archive, and makes the server with the newest data the primary. If these
/// sources disagree, it refuses and names the difference. Then choose the server with -Leader.</para>
/// <para>PostgreSQL continues to run. Patroni is frozen meanwhile, and answers no health checks. A load balancer that
/// uses them, such as HAProxy, sends no connections to the primary for that time. The old data of etcd stays in the
/// data directory as member.before-RUN. how-it-works.md explains the steps (see about_ZabbixDR_Recovery).</para>
/// <para>The run has a journal on the management host, on the nodes that it works on and on one node of each site, and
/// it holds the deployment's lock. If it is interrupted or fails, resume it with Resume-DrRun or roll it back with
/// Undo-DrRun. Get-DrRun shows its state.</para>
/// <para>Patroni keeps its current dynamic configuration. Its failover history is then as old as the
/// snapshot; see Get-PatroniCluster. If the tools on all members support it, new revisions begin 1,000,000,000 above
/// those of the snapshot, so that none is used twice.</para>
/// <para>A database file that was copied from a data directory has no checksum. -Force restores it if its pages are
/// undamaged. A separate WAL directory (wal-dir) is replaced and kept like the data. Since etcd 3.6, the members need
/// etcdutl.</para>
/// <para>With -Fresh, etcd becomes a new, empty cluster. No old sync, leader or failsafe key can then mislead Patroni,
/// which writes its state again, first on the server that accepts writes. Use it only if nothing but this Patroni
/// cluster uses etcd. The command refuses if it finds other keys (EtcdServesOthers). If etcd does not answer, it looks
/// for them in the snapshot.</para>
/// <para>With -Fresh, users, roles and passwords come from the snapshot in -Path, or from the newest one on the
/// management host. Authentication is on from the start. Patroni's own user gets the password of Patroni's
/// configuration. If etcd still answers and accepts Patroni's login, the snapshot must have its current users
/// (SnapshotUsersOld): run Save-EtcdSnapshot | Restore-EtcdSnapshot -Fresh. Patroni's dynamic configuration stays as it
/// was: it is taken from etcd, or failing that from patroni.dynamic.json of the future leader, or failing that from the
/// snapshot.</para>
/// <para>Without any snapshot, -Fresh -Force creates root, with the password in the topology, and the user in Patroni's
/// own configuration. Re-create other users yourself.</para>
/// </remarks>
/// <example>
/// <code>Restore-EtcdSnapshot /var/lib/etcd/backup/etcd-snapshot-20261122T031500Z-etcd-2.db -WhatIf</code>
/// <para>Shows each step with the commands on each node. Changes nothing.</para>
/// </example>
/// <example>
/// <code>
/// Get-EtcdSnapshot -Verify | Where-Object Status -eq Valid | Select-Object -First 1 |
///     Restore-EtcdSnapshot
/// </code>
/// <para>Restores the newest valid snapshot, from the management host or from the node that has it.</para>
/// </example>
/// <example>
/// <code>Save-EtcdSnapshot | Restore-EtcdSnapshot -Fresh</code>
/// <para>Makes etcd a fresh cluster with its current users and passwords, and with Patroni's current
/// configuration.</para>
/// </example>
/// <example>
/// <code>Restore-EtcdSnapshot -Fresh</code>
/// <para>After etcd has lost its data on all members: creates an empty cluster with the users of the newest snapshot.
/// Patroni writes its keys again.</para>
/// </example>
/// <example>
/// <code>Restore-EtcdSnapshot -Fresh -Force</code>
/// <para>The same if there is no snapshot at all. The cluster gets only the users that the topology and Patroni
/// name.</para>
/// </example>
/// <seealso cref="Snapshots.GetEtcdSnapshotCommand"/>
/// <seealso cref="Snapshots.SaveEtcdSnapshotCommand"/>
/// <seealso cref="RepairEtcdQuorumCommand"/>
/// <seealso cref="Runs.ResumeDrRunCommand"/>
/// <seealso cref="Runs.UndoDrRunCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(
    VerbsData.Restore, "EtcdSnapshot",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = "Snapshot")]
[OutputType(typeof(DrRun))]
[NeedsCluster]
public sealed class RestoreEtcdSnapshotCommand : RunCmdlet
{
    /// <summary>Path of the snapshot file, on the management host or on the node in -Node.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true, ParameterSetName = "Snapshot")]
    [Parameter(Position = 0, ValueFromPipelineByPropertyName = true, ParameterSetName = "Fresh")]
    [ArgumentCompleter(typeof(SnapshotCompleter))]
    [Alias("FullName")]
    [ValidateNotNullOrEmpty]
    [PropertyOf(typeof(EtcdSnapshot), typeof(EtcdSnapshotFile), typeof(EtcdSnapshotCheck), typeof(FileInfo))]
    public string Path { get; set; } = "";

    /// <summary>
    /// Node that has the file, as Get-EtcdSnapshot returns it. The file is copied to etcd.snapshots.directory first.
    /// Default: the management host.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    public string? Node { get; set; }

    /// <summary>
    /// Creates a new, empty cluster with the users of the snapshot. Only for an etcd that only Patroni uses.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = "Fresh")]
    public SwitchParameter Fresh { get; set; }

    /// <summary>
    /// Restores a file without a checksum. With -Fresh, it also continues if there is no snapshot at all.
    /// </summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>The risks that you accept, each of which is refused otherwise. The refusal names its own.</summary>
    [Parameter]
    public EtcdRestoreRisks Accept { get; set; }

    /// <summary>Takes Patroni's dynamic configuration back to that of the snapshot. Default: it stays.</summary>
    [Parameter(ParameterSetName = "Snapshot")]
    public SwitchParameter RestorePatroniConfiguration { get; set; }

    /// <summary>
    /// The server that becomes the primary if none accepts writes, even without proof that it has the newest data.
    /// Commits that only other servers have are lost. Default: the server with the newest data.
    /// </summary>
    [Parameter]
    [TargetName(TargetKind.Node)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Leader { get; set; }

    /// <inheritdoc/>
    protected override bool TakesOneInput => true;

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        if (Path.Length == 0 && MyInvocation.ExpectingInput)
        {
            throw SnapshotStore.EtcdSnapshotUnnamed();
        }

        var file = Path.Length == 0 ? null : await FileAsync(cancellation);
        if (file is null && Path.Length > 0)
        {
            return;
        }

        var plan = await (Fresh
            ? EtcdFreshPlan.MakeAsync(Deployment, new(file, Force) { Leader = Leader, Accepted = Accept }, cancellation)
            : EtcdRestorePlan.MakeAsync(
                Deployment,
                new(file!, Force)
                {
                    Leader = Leader,
                    Accepted = Accept,
                    RestoresConfiguration = RestorePatroniConfiguration,
                },
                cancellation));
        await RunPlanAsync(plan, details: null, cancellation);
    }

    // With -WhatIf nothing is fetched, and without the file there is no plan.
    private async Task<string?> FileAsync(CancellationToken cancellation)
    {
        if (string.IsNullOrEmpty(Node))
        {
            return FileSystemPath(Path);
        }

        var folder = Deployment.Etcd.SnapshotDirectory(null);
        if (!Ask(() => ShouldProcess($"{Path} on {Node}", $"Copy it to {folder}, to restore etcd from it")))
        {
            return null;
        }

        using var progress = Progress($"Copying {System.IO.Path.GetFileName(Path)} from {Node}");
        return await new SnapshotStore(Deployment, folder, progress).FetchAsync(Node, Path, cancellation);
    }
}
