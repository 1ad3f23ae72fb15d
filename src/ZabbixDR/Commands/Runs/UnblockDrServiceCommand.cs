using ZabbixDR.Engine.Recovery.Unblock;

namespace ZabbixDR.Commands.Runs;

/// <summary>Starts the services that an ended recovery run has left blocked, where that is safe.</summary>
/// <remarks>
/// <para>A run blocks the units that it stops. The block remains if you abandon the run, and on a host that was powered
/// off when the run ended. This command lifts each block that is safe to lift now, starts its service, and says why the
/// others remain. Run Get-DrScenario afterwards: it may advise you to run this command again.</para>
/// <para>If a cluster has a primary, a blocked server becomes a standby. A server's old data is put back first if the
/// run had moved it, and half-restored data is deleted. Without a primary, only the server with the newest data starts.
/// Zabbix starts once there is a primary. An etcd member stays blocked if its cluster was replaced, and so does a host
/// whose rebuild is half done.</para>
/// <para>The command is a run of its own. After it, the blocking run can no longer be undone.</para>
/// </remarks>
/// <example>
/// <code>Unblock-DrService -WhatIf</code>
/// <para>Shows which services would start. Changes nothing.</para>
/// </example>
/// <example>
/// <code>Unblock-DrService -Fenced pg-siteA</code>
/// <para>Starts the surviving server, even though the lost one may have newer data.</para>
/// </example>
/// <seealso cref="StopDrRunCommand"/>
/// <seealso cref="UndoDrRunCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsSecurity.Unblock, "DrService", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrRun))]
public sealed class UnblockDrServiceCommand : RunCmdlet
{
    /// <summary>Names of the nodes. Default: all nodes that answer.</summary>
    [Parameter(Position = 0)]
    [TargetName(TargetKind.Node)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [ValidateNotNullOrEmpty]
    public string[] Node { get; set; } = [];

    /// <summary>Lost sites, or nodes by name. You have made sure that they stay powered off or disconnected.</summary>
    [Parameter]
    [TargetName(TargetKind.Site)]
    [ArgumentCompleter(typeof(SiteCompleter))]
    [ValidateNotNullOrEmpty]
    public string[] Fenced { get; set; } = [];

    /// <summary>
    /// Lets the server named in -Node become the primary, even if another one has or may have newer data.
    /// </summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var plan = await UnblockPlan.MakeAsync(Deployment, new(Node, Fenced, Force), cancellation);
        await RunPlanAsync(plan, details: null, cancellation);
    }
}
