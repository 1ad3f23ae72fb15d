using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Snapshots;

/// <summary>Removes a snapshot from this machine or from a node.</summary>
public static class RemoveEtcdSnapshot
{
    /// <summary>Removes one file.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="file">The file, as <see cref="KeptEtcdSnapshots"/> lists it.</param>
    /// <param name="permit">The user's consent.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="DrException"><c>SnapshotNotRemoved</c>, and those of <see cref="INode"/>.</exception>
    public static async Task RunAsync(
        DeploymentSession deployment, EtcdSnapshotFile file, ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        if (file.Node is not null)
        {
            var node = deployment.Nodes.Get(file.Node);
            var changing = await deployment.Nodes.ChangingAsync(node, permit, cancellation).ConfigureAwait(false);
            await changing.RunAsync(AsOwner.Remove(file.Path), cancellation).ConfigureAwait(false);
            return;
        }

        try
        {
            File.Delete(file.Path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw SnapshotNotRemoved(file, error);
        }
    }

    /// <error>The etcd snapshot could not be deleted.</error>
    private static DrException SnapshotNotRemoved(EtcdSnapshotFile file, Exception cause) => DrException.Of(
        DrErrorKind.Permission,
        null,
        $"Removing the etcd snapshot {file.Path}",
        cause.Message,
        "Run the command as a user with write permission on its directory.",
        cause);
}
