using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Snapshots;

/// <summary>
/// Copies a snapshot from this machine to the nodes that the topology names. Each node verifies its copy.
/// </summary>
public static class CopyEtcdSnapshot
{
    /// <summary>The nodes that receive copies.</summary>
    public static IReadOnlyList<INode> Places(DeploymentSession deployment) =>
        [.. deployment.Topology.Etcd!.SnapshotCopies.Select(deployment.Nodes.Get)];

    /// <summary>Copies to all nodes at once. A failing node affects only its own copy.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="permit">The user's consent.</param>
    /// <param name="cancellation">Ends it. An unfinished copy is removed.</param>
    public static IAsyncEnumerable<NodeOutcome<EtcdSnapshotCopy>> RunAsync(
        DeploymentSession deployment, EtcdSnapshot snapshot, ChangePermit permit, CancellationToken cancellation) =>
        Places(deployment).ForEachAsync(
            (node, stop) => CopyAsync(deployment, node, snapshot, permit, stop),
            NodeFanOut.DefaultThrottleLimit,
            cancellation);

    /// <summary>The result for a copy that failed.</summary>
    public static EtcdSnapshotCopy Failed(
        DeploymentSession deployment, EtcdSnapshot snapshot, NodeOutcome<EtcdSnapshotCopy> outcome) =>
        new()
        {
            Node = outcome.Node.Name,
            Path = PathOf(deployment, snapshot),
            IsProven = false,
            Reason = outcome.Failure?.Message,
        };

    private static async Task<EtcdSnapshotCopy> CopyAsync(
        DeploymentSession deployment,
        INode node,
        EtcdSnapshot snapshot,
        ChangePermit permit,
        CancellationToken cancellation)
    {
        var changing = await deployment.Nodes.ChangingAsync(node, permit, cancellation).ConfigureAwait(false);
        var path = PathOf(deployment, snapshot);
        var content = SnapshotErrors.Open(snapshot.Path);
        await using (content.ConfigureAwait(false))
        {
            var found = await CopyToNode.RunAsync(changing, path, content, cancellation).ConfigureAwait(false);
            return found == snapshot.Sha256
                ? new EtcdSnapshotCopy { Node = node.Name, Path = path, IsProven = true }
                : throw SnapshotErrors.SnapshotCopyWrong(node.Name, path, snapshot.Sha256, found);
        }
    }

    private static string PathOf(DeploymentSession deployment, EtcdSnapshot snapshot) =>
        $"{deployment.Topology.Etcd!.SnapshotNodeDirectory.TrimEnd('/')}/{Path.GetFileName(snapshot.Path)}";
}
