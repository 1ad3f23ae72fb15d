using ZabbixDR.Engine.Recovery.Switchback;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Fails back: moves the service to a site that has recovered, without losing data.</summary>
/// <remarks>
/// <para>Use it for the failback after a failover, when the old site works again. First it checks that the site has a
/// streaming standby that is not behind (SiteNotSynchronous, StandbyBehind), that WAL is archived (ArchivingFails)
/// and that no backup runs (LockHeld). -WhatIf shows the plan and changes nothing.</para>
/// <para>Then it switches Patroni's leader role over to this standby. If the standby is asynchronous, Patroni's
/// synchronous mode is on for the switchover, and is reset afterwards. The run waits until the old primary is a standby
/// again. Until then, do not stop or restart anything at the old primary's site. Last, it makes a Zabbix server of the
/// site the active one. For this it stops the other server for a few seconds.</para>
/// <para>If the run is interrupted or fails, the deployment still works. Resume the run with Resume-DrRun. To reverse
/// it, run the command with the other site.</para>
/// </remarks>
/// <example>
/// <code>Invoke-DrSwitchback A -WhatIf</code>
/// <para>Shows how site A would take over, or why it cannot. Changes nothing.</para>
/// </example>
/// <example>
/// <code>(Invoke-DrSwitchback A).Steps | Format-Table Step, Elapsed, Detail</code>
/// <para>Moves the service to site A, and shows for how long no server accepted writes.</para>
/// </example>
/// <example>
/// <code>Invoke-DrSwitchback A -Timeout 15m</code>
/// <para>Fails back to site A, and allows more time for a primary that has much to write when it stops.</para>
/// </example>
/// <seealso cref="InvokeDrFailoverCommand"/>
/// <seealso cref="RestoreDrSiteCommand"/>
/// <seealso cref="Cluster.InvokePatroniSwitchoverCommand"/>
/// <seealso cref="Runs.ResumeDrRunCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsLifecycle.Invoke, "DrSwitchback", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrRun))]
[NeedsCluster]
public sealed class InvokeDrSwitchbackCommand : RunCmdlet
{
    /// <summary>Site that takes over.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [TargetName(TargetKind.Site)]
    [ArgumentCompleter(typeof(SiteCompleter))]
    [ValidateNotNullOrEmpty]
    public string To { get; set; } = "";

    /// <summary>Maximum duration of each step, such as 10m; up to 49d. Default: 5 minutes.</summary>
    [Parameter]
    [Duration(IsLimit = true)]
    [ValidateNotNull]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(5);

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var request = new SwitchbackRequest(To, Timeout);
        var plan = await SwitchbackPlan.MakeAsync(Deployment, request, cancellation);
        await RunPlanAsync(plan, details: null, cancellation);
    }
}
