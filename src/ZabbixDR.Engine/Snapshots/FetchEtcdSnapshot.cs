using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Snapshots;

/// <summary>Fetches a copy of a snapshot from a node. A restore needs the snapshot on this machine.</summary>
public static class FetchEtcdSnapshot
{
    /// <summary>Fetches the copy into the topology's snapshot folder, unless the same file is there already.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="node">The node's name.</param>
    /// <param name="path">The path of the copy on the node.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="cancellation">Ends it. An unfinished file is removed.</param>
    /// <returns>The path of the file on this machine.</returns>
    /// <exception cref="DrException">
    /// Those of <see cref="FetchFile"/> and <see cref="EtcdCluster.SnapshotDirectory"/>.
    /// </exception>
    public static Task<string> RunAsync(
        DeploymentSession deployment,
        string node,
        string path,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(deployment);
        ArgumentNullException.ThrowIfNull(progress);
        var directory = deployment.Etcd.SnapshotDirectory(null);
        return FetchFile.RunAsync(
            deployment.Nodes.Get(node), path, directory, SnapshotName.Extension, progress, cancellation);
    }
}
