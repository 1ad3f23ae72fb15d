using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Commands.Cluster;

/// <summary>Ends Patroni's maintenance mode, so that automatic failover works again.</summary>
/// <remarks>
/// It reverses Suspend-PatroniCluster. It returns when every member that answers has seen the change, normally within
/// two Patroni loops. If the cluster is not paused, nothing changes. It refuses while a recovery run holds the node
/// (RunHoldsNode).
/// </remarks>
/// <example>
/// <code>Resume-PatroniCluster</code>
/// <para>Resumes the cluster and waits until every member has seen it.</para>
/// </example>
/// <example>
/// <code>if ((Get-PatroniCluster).Paused) { Resume-PatroniCluster }</code>
/// <para>Resumes the cluster if somebody left it paused.</para>
/// </example>
/// <seealso cref="SuspendPatroniClusterCommand"/>
/// <seealso cref="GetPatroniClusterCommand"/>
[Cmdlet(VerbsLifecycle.Resume, "PatroniCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(PatroniCluster))]
[NeedsCluster]
public sealed class ResumePatroniClusterCommand : PatroniClusterCmdlet
{
    /// <inheritdoc/>
    protected override async Task WorkAsync(CancellationToken cancellation)
    {
        var change = await PausePatroni.PrepareAsync(Deployment, paused: false, cancellation);
        if (change.IsDone)
        {
            Say($"Nothing changes: {change.Cluster.Scope} is not paused.");
            WriteObject(change.Cluster);
        }
        else if (AskToChange(change.Cluster.Scope, "Resume the cluster: automatic failover works again") is { } permit)
        {
            using var progress = Progress("Resuming the cluster");
            WriteObject(await change.RunAsync(permit, progress, cancellation));
        }
    }
}
