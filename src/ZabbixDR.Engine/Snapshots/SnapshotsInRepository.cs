using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Snapshots;

/// <summary>The encrypted copies of snapshots in a repository.</summary>
internal sealed class SnapshotsInRepository(DeploymentSession deployment, IRepositoryPlace place)
{
    public static bool IsNamed(string name) => name.EndsWith(SealedCopy.Extension, StringComparison.Ordinal)
        && SnapshotName.Read(name[..^SealedCopy.Extension.Length], []).At is not null;

    /// <summary>Lists them, newest first, and verifies them until that many are valid.</summary>
    public async Task<IReadOnlyList<EtcdSnapshotFile>> ListAsync(int valid, CancellationToken cancellation)
    {
        var members = deployment.Nodes.With(NodeRole.Etcd).Select(node => node.Name);
        var files = StoredBackups.NewestFirst(
            from file in await place.ListAsync(cancellation).ConfigureAwait(false)
            where IsNamed(file.Name)
            let name = SnapshotName.Read(file.Name[..^SealedCopy.Extension.Length], members)
            select new EtcdSnapshotFile
            {
                Node = place.Name,
                Path = file.Path,
                Member = name.Member,
                CreatedAt = name.At!.Value,
                Size = file.Size,
            });
        for (var index = 0; index < files.Count && valid > 0; index++)
        {
            files[index] = await VerifyAsync(files[index], cancellation).ConfigureAwait(false);
            valid -= files[index].Status == EtcdSnapshotStatus.Valid ? 1 : 0;
        }

        return files;
    }

    /// <summary>Only a verified snapshot is encrypted, so a copy with the right HMAC is a valid one.</summary>
    public async Task<EtcdSnapshotFile> VerifyAsync(EtcdSnapshotFile file, CancellationToken cancellation)
    {
        var key = deployment.Configuration.Key(cancellation)!;
        using var copy = await place.OpenAsync(file.Path, cancellation).ConfigureAwait(false);
        var (_, failure) = await DrException
            .TryAsync(() => SealedCopy.OpenAsync(copy, UnixPath.Name(file.Path), key, cancellation))
            .ConfigureAwait(false);
        var status = failure is null ? EtcdSnapshotStatus.Valid : EtcdSnapshotStatus.ChecksumMismatch;
        return file with { Status = status, Reason = failure?.Finding };
    }
}
