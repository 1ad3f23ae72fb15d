using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Commands.Runs;

/// <summary>
/// Rolls a recovery run back to the state before it, whether the run was interrupted, failed or succeeded.
/// </summary>
/// <remarks>
/// <para>It checks the nodes first: it relies on their actual state, not only on the journal. -WhatIf shows the whole
/// plan and changes nothing; New-DrPlan can save it. If the old data is gone, no rollback is possible, and the command
/// refuses (NothingToGoBackTo).</para>
/// <para>The rollback is a run of its own, with a plan, a journal and an id. It takes over the lock of the first run,
/// which can then no longer change anything and cannot be resumed. If the rollback is interrupted or fails, resume it
/// with Resume-DrRun.</para>
/// <para>Restore-DrSite, Restore-DrCluster, Invoke-DrSwitchback and Remove-PgForeignTimeline cannot be rolled back, and
/// neither can a rollback (UndoUnknown). The property CanUndo from Get-DrRun shows this for each run.</para>
/// <para>After Restore-EtcdSnapshot: if no data was moved yet, it starts etcd where the run had stopped it, replaces a
/// frozen Patroni with a new process, and deletes the run's leftover files. If data was moved, it freezes Patroni
/// (PostgreSQL continues to run), stops etcd on all members, puts the old data back, starts etcd and verifies it. It
/// replaces Patroni, first on the server that accepts writes, and commits a transaction through PostgreSQL. The
/// restored data stays in the data directory as member.undone-RUN. What was written into etcd since the restore is then
/// no longer in use.</para>
/// <para>After Repair-EtcdQuorum or Invoke-DrFailover: it unblocks the etcd members that the run has stopped, and
/// starts them on their old data. It does not undo changes to Patroni's settings, or what a hook did. No rollback is
/// possible once the run has begun to start the surviving member as a cluster of one, to move the data of a returning
/// member aside, or to promote the standby (NothingToGoBackTo).</para>
/// <para>After Restore-PgPointInTime: until the run begins to start PostgreSQL on the recovered data, it deletes the
/// copy, puts the old data back if it was moved, and starts PostgreSQL and Zabbix. Later, no rollback is possible
/// (NothingToGoBackTo). On a cluster, it starts Patroni, first on the former primary; after -InPlace, a standby becomes
/// the leader, since it has the old data. A single server cannot be rolled back once a restore with -InPlace has begun
/// (OldDataOverwritten).</para>
/// <para>If the old primary of a cluster is lost, name it with -Fenced. The standby with the newest data then takes
/// over, without a restore, unless it has the tag nofailover. A run that a later run or a new primary has superseded is
/// refused (RunOvertaken).</para>
/// </remarks>
/// <example>
/// <code>Undo-DrRun 20261122T031500Z-1f3a -WhatIf</code>
/// <para>Shows the rollback of a run. Changes nothing.</para>
/// </example>
/// <example>
/// <code>
/// Get-DrRun | Where-Object { $_.Status -eq 'Failed' -and $_.CanUndo } | Select-Object -First 1 |
///     Undo-DrRun
/// </code>
/// <para>Rolls back the newest run that failed.</para>
/// </example>
/// <example>
/// <code>Undo-DrRun 20261122T031500Z-1f3a</code>
/// <para>Rolls one run back. The error of a failed run, and Get-DrRun, show its id.</para>
/// </example>
/// <seealso cref="GetDrRunCommand"/>
/// <seealso cref="ResumeDrRunCommand"/>
/// <seealso cref="StopDrRunCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsCommon.Undo, "DrRun", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrRun))]
public sealed class UndoDrRunCommand : RunCmdlet
{
    /// <summary>Id of the run, from Get-DrRun.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.Run)]
    [ArgumentCompleter(typeof(UndoCompleter))]
    [ValidateNotNullOrEmpty]
    public string Id { get; set; } = "";

    /// <summary>
    /// Lost sites, or nodes by name. You have made sure that they stay powered off or disconnected. The undo leaves
    /// them out.
    /// </summary>
    [Parameter]
    [TargetName(TargetKind.Site)]
    [ArgumentCompleter(typeof(SiteCompleter))]
    [ValidateNotNullOrEmpty]
    public string[] Fenced { get; set; } = [];

    /// <inheritdoc/>
    protected override bool TakesOneInput => true;

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var off = await FencedNames.RequireOffAsync(Deployment, Fenced, cancellation);
        var plan = await UndoPlan.MakeAsync(Deployment, new(Id) { Fenced = off is [] ? null : off }, cancellation);
        await RunPlanAsync(plan, details: null, cancellation);
    }
}
