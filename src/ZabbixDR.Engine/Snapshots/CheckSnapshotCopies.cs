using ZabbixDR.Engine.Etcd.Snapshots;

namespace ZabbixDR.Engine.Snapshots;

/// <summary>Verifies snapshots on nodes by their checksums. Each directory is read once.</summary>
public sealed class CheckSnapshotCopies(DeploymentSession deployment)
{
    private readonly Dictionary<(string Node, string Directory), IReadOnlyList<EtcdSnapshotFile>> _verified = [];

    /// <summary>Verifies one file. The result has nothing about the database in it.</summary>
    /// <exception cref="DrException"><c>EtcdSnapshotMissing</c>, and those of the node.</exception>
    public async Task<EtcdSnapshotCheck> RunAsync(string node, string path, CancellationToken cancellation)
    {
        var (timer, directory) = (ElapsedTimer.StartNew(), AsOwner.FolderOf(path));
        var stored = deployment.Configuration.Repository(node) is { } place
            ? new SnapshotsInRepository(deployment, place)
            : null;
        if (!_verified.TryGetValue((node, directory), out var files))
        {
            _verified[(node, directory)] = files = await (stored?.ListAsync(0, cancellation) ?? SnapshotsOnNode
                .ListAsync(deployment.Nodes.Get(node), directory, verify: true, [], cancellation))
                .ConfigureAwait(false);
        }

        var file = files.FirstOrDefault(one => one.Path == path)
            ?? throw SnapshotStore.EtcdSnapshotMissing($"{node}:{path}");
        file = stored is null ? file : await stored.VerifyAsync(file, cancellation).ConfigureAwait(false);
        return new EtcdSnapshotCheck
        {
            Node = node,
            Path = path,
            Status = file.Status!.Value,
            Reason = file.Reason,
            Size = file.Size,
            Elapsed = timer.Elapsed,
        };
    }
}
