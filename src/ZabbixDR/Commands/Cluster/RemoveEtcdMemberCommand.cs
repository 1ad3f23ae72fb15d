namespace ZabbixDR.Commands.Cluster;

/// <summary>Removes a member from the etcd cluster.</summary>
/// <remarks>
/// <para>Use it for a member that is lost or that you want to rebuild. The member need not be running, and you need no
/// preparation on its node.</para>
/// <para>It refuses if the cluster would lose its quorum (EtcdRemovalCostsQuorum): a majority of the remaining voters
/// must be healthy, and a voter that is not in the topology does not count as healthy. Before it removes a healthy
/// member, it asks a second time. It checks all piped names before it removes the first member; at most one of them may
/// be a healthy voter (EtcdVotersHealthy).</para>
/// <para>The command uses only etcd's API. If etcd runs on the node, it stops by itself and would fail at every start:
/// stop and disable it there (systemctl disable --now etcd). Its data directory stays. Move it aside or empty it before
/// you add the node again with Add-EtcdMember.</para>
/// </remarks>
/// <example>
/// <code>Remove-EtcdMember etcd-3</code>
/// <para>Removes the lost etcd-3, so that the other two are a cluster of two and not two of three.</para>
/// </example>
/// <example>
/// <code>Get-EtcdMember | Where-Object { -not $_.IsStarted } | Remove-EtcdMember -WhatIf</code>
/// <para>Shows which members that have never started would be removed.</para>
/// </example>
/// <seealso cref="GetEtcdMemberCommand"/>
/// <seealso cref="AddEtcdMemberCommand"/>
/// <seealso cref="Recovery.RepairEtcdQuorumCommand"/>
[Cmdlet(VerbsCommon.Remove, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[NeedsCluster]
public sealed class RemoveEtcdMemberCommand : DeploymentCmdlet
{
    private readonly List<string> _ids = [];

    /// <summary>Member to remove, by id, by name in etcd or by node.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.EtcdMember, Properties = ["Node"])]
    [Alias("Name", "Node")]
    [ArgumentCompleter(typeof(Completers.EtcdMemberCompleter))]
    [ValidateNotNullOrEmpty]
    public string Id { get; set; } = "";

    /// <summary>
    /// Removes a healthy member without the second confirmation prompt. Does not override EtcdRemovalCostsQuorum.
    /// </summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _ids.Add(Id);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        foreach (var member in await Deployment.Etcd.Membership.RemovableAsync(_ids, cancellation))
        {
            await RemoveAsync(member, cancellation);
        }
    }

    private async Task RemoveAsync(EtcdMember member, CancellationToken cancellation)
    {
        var removal = await Deployment.Etcd.Membership.PrepareRemovalAsync(member.Id, cancellation);
        if (AskToChange(removal.Text, "Remove from the etcd cluster") is not { } permit)
        {
            return;
        }

        var question = $"{removal.Text} is healthy. Remove it anyway?";
        if (removal.IsHealthy && !Force && !AskOnceMore(question, "Remove a healthy member"))
        {
            return;
        }

        await removal.RunAsync(permit, cancellation);
        SayArchiveIsOutdated();
    }
}
