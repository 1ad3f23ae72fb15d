namespace ZabbixDR.Commands.Cluster;

/// <summary>Adds a node to the etcd cluster, first as a learner and then as a voter.</summary>
/// <remarks>
/// <para>Use it to replace a lost member. A learner receives the data but has no vote, so a node that does not start
/// does not endanger the quorum. The command adds the learner, waits until etcd on the node has started and caught up,
/// and promotes it to a voter. You can interrupt it and run it again: if the node is already a learner, it continues
/// with the promotion.</para>
/// <para>The command uses only etcd's API. You must do the following on the node yourself:</para>
/// <list type="bullet">
/// <item>Before: if the node was a member, run Remove-EtcdMember. Stop etcd on the node, and move its data directory
/// aside or empty it.</item>
/// <item>While the command waits: set ETCD_INITIAL_CLUSTER_STATE=existing, set ETCD_INITIAL_CLUSTER to the value in the
/// warning (also in InitialCluster of Get-EtcdMember), and start etcd.</item>
/// <item>After: nothing. Add the next node only then.</item>
/// </list>
/// <para>It refuses a node that is already a voter (EtcdMemberExists). Just after another member has started, etcd
/// refuses changes for a few seconds. The command waits for that, up to 30 seconds (EtcdMembersUnsettled).</para>
/// </remarks>
/// <example>
/// <code>Add-EtcdMember etcd-3</code>
/// <para>Adds etcd-3, shows the settings with which to start etcd there, and promotes it when it has caught up.</para>
/// </example>
/// <example>
/// <code>(Add-EtcdMember etcd-3 -LearnerOnly -Confirm:$false).InitialCluster</code>
/// <para>Adds etcd-3 as a learner and returns the value for ETCD_INITIAL_CLUSTER. Run Add-EtcdMember etcd-3 later to
/// promote it.</para>
/// </example>
/// <seealso cref="GetEtcdMemberCommand"/>
/// <seealso cref="RemoveEtcdMemberCommand"/>
/// <seealso cref="TestEtcdEndpointCommand"/>
/// <seealso cref="Recovery.RepairEtcdQuorumCommand"/>
[Cmdlet(VerbsCommon.Add, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdMember))]
[NeedsCluster]
public sealed class AddEtcdMemberCommand : DeploymentCmdlet
{
    /// <summary>Name of the node. It must have the role etcd in the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.EtcdNode)]
    [ArgumentCompleter(typeof(EtcdMemberCompleter))]
    [ValidateNotNullOrEmpty]
    public string Name { get; set; } = "";

    /// <summary>
    /// URL at which the other members reach the node. Default: its address in the topology, with the scheme and port of
    /// the other members.
    /// </summary>
    [Parameter]
    [ValidateNotNull]
    public Uri? PeerUrl { get; set; }

    /// <summary>Returns when the learner is added. Does not wait for the promotion.</summary>
    [Parameter]
    public SwitchParameter LearnerOnly { get; set; }

    /// <summary>
    /// Maximum wait until the learner has started and caught up, such as 30m; up to 49d. After that it stays a learner.
    /// Larger databases need more time. Default: 10 minutes.
    /// </summary>
    [Parameter]
    [ValidateNotNull]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(10);

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var addition = await Deployment.Etcd.Membership.PrepareAdditionAsync(Name, PeerUrl, cancellation);
        var target = $"{addition.Node} ({addition.PeerUrl.GetLeftPart(UriPartial.Authority)})";
        if (AskToChange(target, Action(addition.IsLearner)) is not { } permit)
        {
            return;
        }

        var member = await addition.AddAsync(permit, cancellation);
        if (!LearnerOnly)
        {
            if (!member.IsStarted)
            {
                WriteWarning(
                    $"Start etcd on {addition.Node} now, with an empty data directory, "
                    + $"ETCD_INITIAL_CLUSTER_STATE=existing and ETCD_INITIAL_CLUSTER={member.InitialCluster} "
                    + "(as flags or in a YAML file: initial-cluster-state and initial-cluster)");
            }

            using var progress = Progress($"Adding {addition.Node} to etcd");
            member = await addition.PromoteAsync(permit, member, Timeout, progress, cancellation);
            if (addition.Note is { } note)
            {
                Say(note);
            }
        }

        SayArchiveIsOutdated();
        WriteObject(member);
    }

    private string Action(bool isLearner) => (LearnerOnly.IsPresent, isLearner) switch
    {
        (true, _) => "Add to the etcd cluster as a learner",
        (_, true) => "Promote the learner to a voter of the etcd cluster",
        _ => "Add to the etcd cluster as a learner and promote it",
    };
}
