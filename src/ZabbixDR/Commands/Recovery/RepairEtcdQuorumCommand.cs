using ZabbixDR.Engine.Recovery.EtcdQuorum;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Rebuilds an etcd cluster that has permanently lost its majority, from one member that survived.</summary>
/// <remarks>
/// <para>Use it only if more than half of the members are lost and cannot come back with their data. If they can come
/// back, start them instead: then you lose nothing. The command refuses if etcd has a quorum and all its members
/// (EtcdHasQuorum), or if a member still has a leader (EtcdHasLeader). -WhatIf shows the whole plan with its commands
/// and changes nothing.</para>
/// <para>First it fences the lost members: if they returned together, they would form the old cluster again, with a
/// quorum. On each node that answers, it stops etcd and adds a setting to its unit that prevents it from starting. You
/// must keep a node that does not answer offline yourself, by powering it off or with a firewall. Confirm this with
/// -Fenced; otherwise the command refuses (EtcdMemberNotFenced). It also refuses if any node of the topology reaches a
/// host that should be off (EtcdMemberAnswers), and checks this again right before the point of no return.</para>
/// <para>The survivor keeps its keys, users and revision. The old data of each member stays in the data directory as
/// member.before-RUN. how-it-works.md explains the steps (see about_ZabbixDR_Recovery).</para>
/// <para>If a server that answers was the primary or a synchronous standby (according to Patroni's key /sync), the
/// command waits until Patroni has a leader, and commits a test transaction there. Otherwise a promotion could lose
/// commits, so the command itself promotes nothing, and a warning says so. Without synchronous mode, Patroni still
/// promotes an asynchronous standby as soon as etcd works again.</para>
/// <para>Start the nodes that were left out as "The site comes back" in site-lost.md says (see
/// about_ZabbixDR_Recovery). Then run the command again. It adds these nodes and touches no other.</para>
/// <para>If the run is interrupted or fails, resume it with Resume-DrRun. This is not possible if a node was lost
/// during the run: then abandon the run with Stop-DrRun, and run the command again.</para>
/// <para>etcd may have its settings in variables, flags or a YAML file, and a WAL directory of its own. Its
/// configuration is not changed.</para>
/// </remarks>
/// <example>
/// <code>Repair-EtcdQuorum -WhatIf</code>
/// <para>Shows the plan, and changes nothing. If several members are left, the plan uses the one with the newest
/// data.</para>
/// </example>
/// <example>
/// <code>Repair-EtcdQuorum -Survivor etcd-3 -Fenced A</code>
/// <para>Rebuilds the cluster from etcd-3. You have powered off the members of site A that do not answer.</para>
/// </example>
/// <example>
/// <code>Repair-EtcdQuorum -Fenced etcd-1, etcd-2</code>
/// <para>Rebuilds the cluster after the loss of two individual members. You have powered both off.</para>
/// </example>
/// <example>
/// <code>Repair-EtcdQuorum -Fenced A -SurvivorOnly</code>
/// <para>Restores the quorum with the survivor alone. The other members stay out.</para>
/// </example>
/// <example>
/// <code>Repair-EtcdQuorum</code>
/// <para>Adds the members that an earlier repair or a failover left out, once their hosts answer again.</para>
/// </example>
/// <seealso cref="Cluster.TestEtcdEndpointCommand"/>
/// <seealso cref="InvokeDrFailoverCommand"/>
/// <seealso cref="RestoreEtcdSnapshotCommand"/>
/// <seealso cref="Runs.ResumeDrRunCommand"/>
/// <seealso cref="Runs.UndoDrRunCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsDiagnostic.Repair, "EtcdQuorum", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrRun))]
[NeedsCluster]
public sealed class RepairEtcdQuorumCommand : RunCmdlet
{
    /// <summary>
    /// Member whose data is kept. Default: the member that answers, or, if several answer, the one with the most
    /// complete raft log.
    /// </summary>
    [Parameter(Position = 0)]
    [ArgumentCompleter(typeof(EtcdMemberCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Survivor { get; set; }

    /// <summary>
    /// Members that do not answer, by name or by site. You have made sure that they stay powered off or disconnected.
    /// </summary>
    [Parameter]
    [ArgumentCompleter(typeof(FencedMemberCompleter))]
    [ValidateNotNullOrEmpty]
    public string[] Fenced { get; set; } = [];

    /// <summary>Does not bring the other members back. They are still fenced.</summary>
    [Parameter]
    public SwitchParameter SurvivorOnly { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var request = new EtcdRepairRequest(Survivor, Fenced, SurvivorOnly);
        var (plan, warnings) = await EtcdRepairPlan.MakeAsync(Deployment, request, cancellation);
        warnings.ToList().ForEach(WriteWarning);
        await RunPlanAsync(plan, details: null, cancellation);
    }
}
