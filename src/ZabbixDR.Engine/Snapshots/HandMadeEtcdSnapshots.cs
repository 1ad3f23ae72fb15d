using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Snapshots;

/// <summary>
/// The snapshots that an administrator's script has left in the customary directory of etcd's members. They can be
/// restored, and no retention applies to them.
/// </summary>
public static class HandMadeEtcdSnapshots
{
    private const string Folder = "/var/lib/etcd/backup";

    /// <summary>Lists them, except in places that <see cref="KeptEtcdSnapshots"/> lists.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="verify">Whether to read every file and verify its checksum.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <returns>The files, and a warning for each member that could not be asked.</returns>
    public static async Task<(IReadOnlyList<EtcdSnapshotFile> Files, IReadOnlyList<string> Warnings)> ListAsync(
        DeploymentSession deployment, bool verify, CancellationToken cancellation)
    {
        var members = deployment.Nodes.With(NodeRole.Etcd);
        var isShared = deployment.Topology.Etcd!.SnapshotNodeDirectory.TrimEnd('/') == Folder;
        List<string> names = [.. members.Select(member => member.Name)];
        var outcomes = members.Except(isShared ? CopyEtcdSnapshot.Places(deployment) : []).ToList().ForEachAsync(
            (node, stop) => SnapshotsOnNode.ListAsync(node, Folder, verify, names, stop),
            NodeFanOut.DefaultThrottleLimit,
            cancellation);
        var (files, warnings) = (new List<EtcdSnapshotFile>(), new List<string>());
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            files.AddRange(outcome.Value ?? []);

            // The sudo profile Observe reaches only the places that the topology names.
            if (outcome.Failure is { Kind: not DrErrorKind.Permission } failure)
            {
                warnings.Add($"{Folder} on {outcome.Node.Name} is not listed. {failure.Finding}.");
            }
        }

        return (files, warnings);
    }
}
