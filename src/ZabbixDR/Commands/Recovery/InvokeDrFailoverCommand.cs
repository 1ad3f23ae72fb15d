using ZabbixDR.Engine.Recovery.Failover;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Fails the service over to the surviving site after another site was lost.</summary>
/// <remarks>
/// <para>Use it when a site is lost, whether or not etcd still has its quorum. -WhatIf shows the whole plan with its
/// commands and what will be lost, and changes nothing.</para>
/// <para>If etcd still has its quorum, Patroni promotes a synchronous standby automatically. The command waits for it
/// and commits a transaction there. With -Fenced, it also deletes the leader key of the lost server, so that Patroni
/// does not wait until the key expires.</para>
/// <para>If etcd has lost its quorum, nothing fails over automatically. The command makes the surviving etcd member the
/// only member, as Repair-EtcdQuorum does, and Patroni promotes the server there. The lost site must stay powered off,
/// or there would be a split brain with two primaries: power off its hosts or disconnect them, and confirm this with
/// -Fenced. A hook of the topology (hooks.fence) can do this for you. The command refuses if a host that should be off
/// still answers (FencedNodeAnswers).</para>
/// <para>A standby that was not synchronous may lack the last commits. The command then says how much would be lost,
/// and promotes it only with -Force (SurvivorMayLackCommits). A standby with the tag nofailover or a
/// failover_priority of 0 needs -Force too (SurvivorBarred).</para>
/// <para>The plan resumes a paused cluster. If no synchronous standby is left, it turns synchronous_mode_strict off,
/// because no commit would succeed. Turn it on again when a standby is back.</para>
/// <para>At the end, the command calls hooks.dnsUpdate and hooks.notify, if the topology has them, and waits until a
/// Zabbix server is active. If the run is interrupted or fails, resume it with Resume-DrRun.</para>
/// <para>Before you start a host of the lost site, read "The site comes back" in site-lost.md.
/// about_ZabbixDR_Recovery says where that page is.</para>
/// </remarks>
/// <example>
/// <code>Invoke-DrFailover -To B -WhatIf</code>
/// <para>Shows how the service would continue at site B, and what would be lost.</para>
/// </example>
/// <example>
/// <code>Invoke-DrFailover -To B -Fenced A</code>
/// <para>Continues at site B. You have made sure that all hosts of site A stay powered off or disconnected.</para>
/// </example>
/// <example>
/// <code>Invoke-DrFailover -To B -Fenced A -Force</code>
/// <para>Fails over although the standby may lack the last commits. Read the loss with -WhatIf first.</para>
/// </example>
/// <example>
/// <code>Invoke-DrFailover -To B -Fenced A -Confirm:$false -ErrorAction Stop</code>
/// <para>For a script that has fenced site A itself: does not prompt, and ends with an error if the failover
/// fails.</para>
/// </example>
/// <seealso cref="Status.GetDrScenarioCommand"/>
/// <seealso cref="RepairEtcdQuorumCommand"/>
/// <seealso cref="RestoreDrSiteCommand"/>
/// <seealso cref="InvokeDrSwitchbackCommand"/>
/// <seealso cref="Runs.ResumeDrRunCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsLifecycle.Invoke, "DrFailover", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrRun))]
[NeedsCluster]
public sealed class InvokeDrFailoverCommand : RunCmdlet
{
    /// <summary>Surviving site, where the service continues.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [TargetName(TargetKind.Site)]
    [ArgumentCompleter(typeof(SiteCompleter))]
    [ValidateNotNullOrEmpty]
    public string To { get; set; } = "";

    /// <summary>Lost sites, or nodes by name. You have made sure that they stay powered off or disconnected.</summary>
    [Parameter]
    [TargetName(TargetKind.Site)]
    [ArgumentCompleter(typeof(SiteCompleter))]
    [ValidateNotNullOrEmpty]
    public string[] Fenced { get; set; } = [];

    /// <summary>Promotes a server even if it may lack the last commits.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var request = new FailoverRequest(To, Fenced, Force);
        var (plan, warnings) = await FailoverPlan.MakeAsync(Deployment, request, cancellation);
        warnings.ToList().ForEach(WriteWarning);
        await RunPlanAsync(plan, details: null, cancellation);
    }
}
