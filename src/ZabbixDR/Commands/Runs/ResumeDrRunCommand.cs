using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Commands.Runs;

/// <summary>Resumes a recovery run that was interrupted or has failed.</summary>
/// <remarks>
/// <para>It reads the run's journal on the management host and on the nodes. It takes over the lock. If the interrupted
/// process is still alive somewhere, that process can no longer change anything. It checks each step that is not
/// verified as done, and does not repeat what is already done. The confirmation prompt summarizes what is left; -WhatIf
/// shows the remaining steps.</para>
/// <para>A service that the run had started may have died since, for example in a reboot. The command first starts such
/// services again, with a warning for each. It does not start a service whose unit a run has blocked, or on a cluster a
/// Patroni that could become a second primary.</para>
/// <para>It refuses a run that was abandoned (RunAbandoned), or that a later run or a new primary has superseded
/// (RunOvertaken). It recalculates the data loss of the run, and stops if the loss has grown (LossHasGrown). If a node
/// of the run is lost, Get-DrScenario shows whether the run can continue with -Fenced.</para>
/// <para>It also works from another management host, because the nodes keep the plan. There it changes only nodes that
/// have a copy of this plan themselves (PlanUnconfirmed). A single compromised node therefore cannot decide what
/// happens on the others.</para>
/// </remarks>
/// <example>
/// <code>Get-DrRun | Where-Object Status -in Failed, Unfinished | Select-Object -First 1 | Resume-DrRun</code>
/// <para>Resumes the newest run that has not finished.</para>
/// </example>
/// <example>
/// <code>Resume-DrRun 20261122T031500Z-1f3a -WhatIf</code>
/// <para>Shows the steps that remain. Changes nothing.</para>
/// </example>
/// <example>
/// <code>Resume-DrRun 20261122T031500Z-1f3a -SkipBackup</code>
/// <para>Finishes a recovery whose service is back, and whose final backup keeps failing.</para>
/// </example>
/// <example>
/// <code>
/// Connect-DrDeployment ./zabbixdr.yaml
/// Resume-DrRun 20261122T031500Z-1f3a
/// </code>
/// <para>Resumes a run from another management host, after the first one was lost.</para>
/// </example>
/// <seealso cref="GetDrRunCommand"/>
/// <seealso cref="UndoDrRunCommand"/>
/// <seealso cref="StopDrRunCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsLifecycle.Resume, "DrRun", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrRun), typeof(PgPointInTimeRestore))]
public sealed class ResumeDrRunCommand : RunCmdlet
{
    /// <summary>Id of the run, from Get-DrRun.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.Run)]
    [ArgumentCompleter(typeof(RunCompleter))]
    [ValidateNotNullOrEmpty]
    public string Id { get; set; } = "";

    /// <summary>
    /// Lost sites, or nodes by name. You have made sure that they stay powered off or disconnected. The run skips their
    /// steps.
    /// </summary>
    [Parameter]
    [TargetName(TargetKind.Site)]
    [ArgumentCompleter(typeof(SiteCompleter))]
    [ValidateNotNullOrEmpty]
    public string[] Fenced { get; set; } = [];

    /// <summary>
    /// Resumes the run even if it now loses more than you agreed to when it began, or has failed because its replay
    /// ended before the last commit.
    /// </summary>
    [Parameter]
    public SwitchParameter AcceptLoss { get; set; }

    /// <summary>
    /// Puts the recovered data into service even if tables or indexes are damaged, could not be checked, or are
    /// empty because they are unlogged. The result then says so.
    /// </summary>
    [Parameter]
    public SwitchParameter AcceptDamage { get; set; }

    /// <summary>Starts Zabbix even if it is of a newer major version by now, and upgrades the schema.</summary>
    [Parameter]
    public SwitchParameter UpgradeSchema { get; set; }

    /// <summary>
    /// Ends a point-in-time recovery or a rebuild of the deployment without its final backup. All other steps run, and
    /// the lock is released. The result and the readiness check backup.due then say that a full backup is still due.
    /// </summary>
    [Parameter]
    public SwitchParameter SkipBackup { get; set; }

    /// <inheritdoc/>
    protected override bool TakesOneInput => true;

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var off = await FencedNames.RequireOffAsync(Deployment, Fenced, cancellation);
        var run = new ResumeRequest(Id) { Fenced = off, SkipsBackup = SkipBackup, AcceptsUpgrade = UpgradeSchema };
        await ResumeRunAsync(run with { AcceptsLoss = AcceptLoss, AcceptsDamage = AcceptDamage }, cancellation);
    }
}
