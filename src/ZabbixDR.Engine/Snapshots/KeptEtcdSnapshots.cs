using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Snapshots;

/// <summary>
/// The existing snapshots: in the folder on the management host, and as copies on the nodes that the topology names.
/// </summary>
public static class KeptEtcdSnapshots
{
    /// <summary>Lists the snapshots, newest first. A place that cannot be read does not affect the others.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="folder">The folder on this machine.</param>
    /// <param name="verify">Whether to read every file and verify its checksum.</param>
    /// <param name="progress">Receives the progress of the verification.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public static async Task<(IReadOnlyList<EtcdSnapshotFile> Files, IReadOnlyList<DrException> Failures)> ListAsync(
        DeploymentSession deployment,
        string folder,
        bool verify,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        var directory = deployment.Topology.Etcd!.SnapshotNodeDirectory;
        var members = deployment.Topology.NodesWith(NodeRole.Etcd).Select(node => node.Name).ToList();
        var files = new List<EtcdSnapshotFile>();
        var failures = new List<DrException>();
        var onNodes = CopyEtcdSnapshot.Places(deployment).ForEachAsync(
            (node, stop) => SnapshotsOnNode.ListAsync(node, directory, verify, members, stop),
            NodeFanOut.DefaultThrottleLimit,
            cancellation);
        await foreach (var outcome in onNodes.ConfigureAwait(false))
        {
            files.AddRange(outcome.Value ?? []);
            failures.AddRange(outcome.Failure is null ? [] : [outcome.Failure]);
        }

        var here = SnapshotsHere.List(folder, members);
        files.AddRange(verify
            ? await SnapshotsHere.VerifyAsync(here, failures.Add, progress, cancellation).ConfigureAwait(false)
            : here);
        var ordered = files.OrderByDescending(file => file.CreatedAt).ThenBy(file => file.Node, StringComparer.Ordinal);
        return ([.. ordered], failures);
    }

    /// <summary>The error for an object from the pipeline that is not a snapshot.</summary>
    /// <error>The piped object names no etcd snapshot.</error>
    public static DrException EtcdSnapshotUnnamed() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Reading the pipeline",
        "the object has no property Path or FullName, so it does not name a snapshot",
        "Nothing was changed. Pipe the output of Get-EtcdSnapshot or Get-ChildItem.");

    /// <summary>The error for a name that no snapshot has.</summary>
    /// <error>No place that was read has an etcd snapshot with this name.</error>
    public static DrException EtcdSnapshotMissing(string name) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the etcd snapshot {name}",
        "none of the places that were read has it",
        "Get-EtcdSnapshot lists the existing snapshots. Use -Directory for another folder on the management host.");
}
