using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Snapshots;

/// <summary>The etcd snapshots in a directory on this machine, and their copies on the nodes.</summary>
public sealed class SnapshotStore(DeploymentSession deployment, string directory, IProgress<OperationProgress> progress)
    : BackupStore<EtcdSnapshotFile>(
        deployment.Nodes,
        deployment.Topology.Etcd!.SnapshotCopies,
        deployment.Topology.Etcd.SnapshotNodeDirectory,
        deployment.Topology.Etcd.SnapshotKeepDays)
{
    private const string ScriptFolder = "/var/lib/etcd/backup";
    private readonly List<string> _members = [.. deployment.Nodes.With(NodeRole.Etcd).Select(node => node.Name)];

    /// <inheritdoc/>
    public override string Noun => "etcd snapshot";

    /// <inheritdoc/>
    public override string WhySpared =>
        "it is the newest valid snapshot there, by time or by revision, or a newer one that cannot be read";

    /// <summary>Fetches a copy from a node, and returns its path on this machine. A restore needs it here.</summary>
    public Task<string> FetchAsync(string node, string path, CancellationToken cancellation) =>
        Repository(node) is { } place ? KeepAsync(place, path, cancellation) : FetchFile.RunAsync(
            deployment.Nodes.Get(node), path, directory, SnapshotName.Extension, progress, cancellation);

    /// <summary>
    /// Lists the snapshots that an administrator's script has left in the customary directory of etcd's members, unless
    /// that is a place of the store. They can be restored, and no retention applies to them.
    /// </summary>
    /// <returns>The files, and a warning for each member that could not be asked.</returns>
    public async Task<(IReadOnlyList<EtcdSnapshotFile> Files, IEnumerable<string> Warnings)> ListScriptedAsync(
        bool verify, CancellationToken cancellation)
    {
        var settings = deployment.Topology.Etcd!;
        var own = settings.SnapshotNodeDirectory.TrimEnd('/') == ScriptFolder ? settings.SnapshotCopies : [];
        var (files, unlisted) = await StoredBackups.ListAsync(
            deployment.Nodes.With(NodeRole.Etcd).Except(own.Select(deployment.Nodes.Get)),
            (node, stop) => ListOnNodeAsync(node, ScriptFolder, verify, stop),
            cancellation).ConfigureAwait(false);

        // The sudo profile Observe reaches only the places that the topology names.
        var failed = unlisted.Where(one => one.Failure.Kind != DrErrorKind.Permission);
        return (files, failed.Select(one => $"{ScriptFolder} on {one.Node} is not listed. {one.Failure.Finding}."));
    }

    /// <summary>The error for an object from the pipeline that is not a snapshot.</summary>
    /// <error>The piped object names no etcd snapshot.</error>
    public static DrException EtcdSnapshotUnnamed() => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        "Reading the pipeline",
        "the object has no property Path or FullName, so it does not name a snapshot",
        "Pipe the output of Get-EtcdSnapshot or Get-ChildItem.");

    /// <summary>The error for a name that no snapshot has.</summary>
    /// <error>None of the locations searched has an etcd snapshot with this name.</error>
    public static DrException EtcdSnapshotMissing(string name) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the etcd snapshot {name}",
        "it is in none of the locations that were searched",
        "Get-EtcdSnapshot lists the existing snapshots. Use -Directory for another folder on the management host.");

    private protected override Task<IReadOnlyList<EtcdSnapshotFile>> ListHereAsync(
        bool verify, Action<DrException> failed, CancellationToken cancellation)
    {
        var files = SnapshotsHere.List(directory, _members);
        return verify ? SnapshotsHere.VerifyAsync(files, failed, progress, cancellation) : Task.FromResult(files);
    }

    private protected override Task<IReadOnlyList<EtcdSnapshotFile>> ListOnNodeAsync(
        INode node, string folder, bool verify, CancellationToken cancellation) =>
        SnapshotsOnNode.ListAsync(node, folder, verify, _members, cancellation);

    private protected override KeepDaysRecord Record => new(directory, deployment.Topology.Name, "snapshots");

    private protected override IReadOnlyList<IRepositoryPlace> Repositories { get; } =
        deployment.Configuration.Repositories();

    private protected override Task<IReadOnlyList<EtcdSnapshotFile>> ListInAsync(
        IRepositoryPlace place, int valid, CancellationToken cancellation) =>
        new SnapshotsInRepository(deployment, place).ListAsync(valid, cancellation);

    private protected override async Task<string> PutAsync(
        IRepositoryPlace place, string file, ChangePermit permit, CancellationToken cancellation)
    {
        var key = deployment.Configuration.Key(cancellation)!;
        using var snapshot = File.OpenRead(file);
        using var encrypted = await SealedCopy
            .MakeAsync(directory, key, stream => snapshot.CopyToAsync(stream, cancellation), cancellation)
            .ConfigureAwait(false);
        return await place.PutAsync(Path.GetFileName(file) + SealedCopy.Extension, encrypted, permit, cancellation)
            .ConfigureAwait(false);
    }

    private protected override async Task<string> KeepAsync(
        IRepositoryPlace place, string path, CancellationToken cancellation)
    {
        var key = deployment.Configuration.Key(cancellation)!;
        using var copy = await place.OpenAsync(path, cancellation).ConfigureAwait(false);
        return await SealedCopy.KeepAsync(copy, UnixPath.Name(path), directory, key, cancellation)
            .ConfigureAwait(false);
    }

    private protected override Task<BackupRetention<EtcdSnapshotFile>> RetentionAsync(
        IReadOnlyList<EtcdSnapshotFile> kept, CancellationToken cancellation) =>
        Task.FromResult<BackupRetention<EtcdSnapshotFile>>(new SnapshotRetention(kept));

    private protected override DrException WrongCopy(string node, string path, string expected, string found) =>
        SnapshotErrors.SnapshotCopyWrong(node, path, expected, found);

    private protected override DrException Unreadable(string path, Exception cause) =>
        SnapshotErrors.SnapshotFileUnreadable(path, cause);

    private protected override DrException NotRemoved(string path, Exception cause) => SnapshotNotRemoved(path, cause);

    /// <error>The etcd snapshot could not be deleted.</error>
    private static DrException SnapshotNotRemoved(string path, Exception cause) => DrException.Of(
        DrErrorKind.Permission,
        null,
        $"Removing the etcd snapshot {path}",
        cause.Message,
        "Run the command as a user with write permission on its directory.",
        cause);
}
