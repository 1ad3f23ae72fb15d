using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Commands.Cluster;

/// <summary>Starts Patroni's maintenance mode: no automatic failover until you resume the cluster.</summary>
/// <remarks>
/// <para>Use it for work that must not cause a failover. PostgreSQL continues to run, even if you stop Patroni. Run
/// Resume-PatroniCluster afterwards.</para>
/// <para>It returns when every member that answers has seen the change, normally within two Patroni loops. A member
/// that has not seen it causes an error (PauseUnseen), because it may still fail over. If the cluster is already
/// paused, nothing changes. It refuses while a recovery run holds the node (RunHoldsNode).</para>
/// </remarks>
/// <example>
/// <code>Suspend-PatroniCluster</code>
/// <para>Pauses the cluster and waits until every member has seen it.</para>
/// </example>
/// <example>
/// <code>Get-PatroniCluster | Suspend-PatroniCluster -Confirm:$false</code>
/// <para>Pauses this cluster and does not prompt.</para>
/// </example>
/// <seealso cref="ResumePatroniClusterCommand"/>
/// <seealso cref="GetPatroniClusterCommand"/>
[Cmdlet(VerbsLifecycle.Suspend, "PatroniCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(PatroniCluster))]
[NeedsCluster]
public sealed class SuspendPatroniClusterCommand : PatroniClusterCmdlet
{
    /// <inheritdoc/>
    protected override async Task WorkAsync(CancellationToken cancellation)
    {
        var change = await PausePatroni.PrepareAsync(Deployment, paused: true, cancellation);
        if (change.IsDone)
        {
            Say($"Nothing changes: {change.Cluster.Scope} is already paused.");
            WriteObject(change.Cluster);
        }
        else if (AskToChange(change.Cluster.Scope, "Pause the cluster: no automatic failover") is { } permit)
        {
            using var progress = Progress("Pausing the cluster");
            WriteObject(await change.RunAsync(permit, progress, cancellation));
        }
    }
}
