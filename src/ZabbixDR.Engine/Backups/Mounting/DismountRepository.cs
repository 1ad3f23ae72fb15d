using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups.Mounting;

/// <summary>
/// Unmounts a repository's file system from a node and removes its line from fstab. The content of the file system
/// stays, and so does the empty mount point.
/// </summary>
public sealed class DismountRepository
{
    // With x-systemd.automount in fstab, it lies below the repository's mount, and mounts it again at each access.
    private const string Automount = "autofs";

    private readonly DeploymentSession _deployment;
    private readonly RepositoryPlace _place;
    private readonly bool _force;

    private DismountRepository(DeploymentSession deployment, RepositoryPlace place, bool force)
    {
        _deployment = deployment;
        _place = place;
        _force = force;
    }

    /// <summary>The node and the mount point.</summary>
    public string Target => $"{_place.Node.Name}:{_place.Entry.Directory}";

    /// <summary>Whether there is nothing to do.</summary>
    public bool IsRight => _place.Mounted is null && Listed is null;

    /// <summary>The changes, one line each.</summary>
    public string Action => string.Join(
        "\n  ",
        new[]
        {
            $"Dismount repository {_place.Repository.Number}",
            _place.Mounted is null ? null : $"umount {(_force ? "-f -l " : "")}{_place.Entry.Directory}",
            _place.Mounted is null || !_force ? null : "terminate the pgBackRest processes that are waiting on it",
            Listed is { } entry ? $"{FileSystemEntry.Table}, without: {entry}" : null,
        }.OfType<string>());

    private FileSystemEntry? Listed => FileSystemEntry.Find(_place.Table ?? "", _place.Entry.Directory);

    /// <summary>The command that takes a dead mount away. The cmdlet knows only those that it can mount.</summary>
    internal static string ForceCommand(RepositorySettings repository) =>
        RepositoryPlace.CanMount(repository)
            ? "Dismount-PgBackRestRepository -Force"
            : $"umount -f -l {repository.Mount} on its nodes";

    /// <summary>The result where there is nothing to do.</summary>
    public PgBackRestMount Unchanged() => _place.Describe();

    /// <summary>Reads the current state. Changes nothing.</summary>
    /// <param name="force">Whether to unmount it although it is in use, or its server does not answer.</param>
    /// <exception cref="DrException">
    /// <c>LockHeld</c>, when a pgBackRest works there; <c>RepositoryMountDiffers</c>; those of <see cref="NodeFiles"/>.
    /// </exception>
    public static async Task<DismountRepository> PrepareAsync(
        DeploymentSession deployment,
        INode node,
        RepositorySettings repository,
        bool force,
        CancellationToken cancellation)
    {
        var place = await RepositoryPlace.ReadAsync(node, repository, cancellation).ConfigureAwait(false);
        if (place.Mounted is { Type: not Automount })
        {
            RepositoryGuard.DemandSame(node.Name, repository, place.Mounted);
        }

        if (place.Mounted is not null && !force)
        {
            var running = await deployment.PgBackRest.RunningAsync(node, cancellation).ConfigureAwait(false);
            new ConcurrentBackupCheck(running, []).RequireNone($"Dismounting {place.Entry.Directory}");
        }

        return new DismountRepository(deployment, place, force);
    }

    /// <summary>Unmounts the file system, and verifies it in the kernel's mount table.</summary>
    /// <param name="timeLimit">The longest time for unmounting. Unwritten data is written first.</param>
    /// <exception cref="DrException">
    /// <c>DismountFailed</c>: nothing was changed. <c>RunHoldsNode</c>, and those of <see cref="NodeFiles"/>.
    /// </exception>
    public async Task<PgBackRestMount> RunAsync(ChangePermit permit, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var changing = await _deployment.Nodes.ChangingAsync(_place.Node, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation, permit.Command).ConfigureAwait(false);
        var directory = _place.Entry.Directory;
        var changes = new List<string>();
        if (_place.Mounted is not null)
        {
            var gently = new ChangingCommand("umount", "--", directory) { User = "root" };
            var umount = (_force ? ArchiveCalls.Detach(directory) : gently) with { TimeLimit = timeLimit };
            var (_, failure) = await DrException.TryAsync(() => node.RunAsync(umount, cancellation))
                .ConfigureAwait(false);
            if (failure is null && await FindAsync().ConfigureAwait(false) is { Type: Automount })
            {
                await node.RunAsync(ArchiveCalls.Detach(directory), cancellation).ConfigureAwait(false);
            }

            if (failure is not null || await FindAsync().ConfigureAwait(false) is not null)
            {
                throw DismountFailed(failure);
            }

            if (_force)
            {
                var client = _deployment.PgBackRest;
                var user = client.UserOn(node.Definition);
                var end = ArchiveCalls.End(client.Stanza, user, ArchiveCalls.Get, ArchiveCalls.Push);
                await node.RunAsync(end, cancellation).ConfigureAwait(false);
            }

            changes.Add("dismounted");
        }

        if (Listed is not null)
        {
            var table = FileSystemEntry.Without(_place.Table!, directory);
            await _place.WriteTableAsync(node, table, cancellation).ConfigureAwait(false);
            changes.Add(FileSystemEntry.Table);
        }

        var now = await RepositoryPlace.ReadAsync(node, _place.Repository, cancellation).ConfigureAwait(false);
        return now.Describe(changes);

        Task<MountedFileSystem?> FindAsync() => RepositoryGuard.FindAsync(node, directory, cancellation);
    }

    /// <error>The repository could not be unmounted.</error>
    private DrException DismountFailed(DrException? cause) => DrException.Of(
        cause?.Kind ?? DrErrorKind.Remote,
        _place.Node.Name,
        $"Dismounting {_place.Entry.Directory}",
        cause?.Message ?? "another file system is still mounted there",
        $"Find the process that has a file open there (fuser -vm {_place.Entry.Directory}), "
        + $"or use -Force if its server is gone. {FileSystemEntry.Table} is unchanged.",
        cause);
}
