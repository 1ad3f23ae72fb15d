using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups.Mounting;

/// <summary>
/// Mounts a repository's file system on a node with a line in fstab. If mounting with that line fails, fstab is
/// restored.
/// </summary>
public sealed class MountRepository
{
    // mount of util-linux calls it. It is in the package nfs-common on Debian, and in nfs-utils on RHEL.
    private const string NfsHelper = "/usr/sbin/mount.nfs";
    private readonly DeploymentSession _deployment;
    private readonly RepositoryPlace _place;
    private readonly bool _isMade;
    private readonly bool _isOwned;

    private MountRepository(DeploymentSession deployment, RepositoryPlace place, bool isMade, bool isOwned)
    {
        _deployment = deployment;
        _place = place;
        _isMade = isMade;
        _isOwned = isOwned;
    }

    /// <summary>
    /// 3 minutes: mount.nfs itself tries for two minutes if the server does not answer (nfs(5), retry).
    /// </summary>
    public static TimeSpan DefaultTimeLimit { get; } = TimeSpan.FromMinutes(3);

    /// <summary>The node and the mount point.</summary>
    public string Target => $"{_place.Node.Name}:{_place.Entry.Directory}";

    /// <summary>Whether there is nothing to do.</summary>
    public bool IsRight => _place is { IsListed: true, Mounted: not null } && _isOwned;

    /// <summary>The changes, one line each.</summary>
    public string Action => string.Join(
        "\n  ",
        new[]
        {
            $"Mount repository {_place.Repository.Number}",
            _isMade ? null : $"mkdir -p {_place.Entry.Directory}",
            _place.IsListed ? null : $"{FileSystemEntry.Table}: {_place.Entry}",
            _place.Mounted is null ? $"mount {_place.Entry.Directory}" : null,
            _isOwned ? null : $"chown {Owner}:{Owner} {_place.Repository.Path}, if it is empty",
        }.OfType<string>());

    private string Owner => _deployment.PgBackRest.UserOn(_place.Node.Definition);

    /// <summary>The repositories that nodes mount themselves, each with one of these nodes.</summary>
    /// <param name="number">The number of one repository; null for all.</param>
    /// <exception cref="DrException"><c>SectionMissing</c>, <c>NothingToMount</c>.</exception>
    public static IReadOnlyList<(INode Node, RepositorySettings Repository)> Mountable(
        DeploymentSession deployment, int? number)
    {
        var mounted = RepositoryPlace.Mountable(deployment, number);
        return
        [
            .. from node in RepositoryHost.AllWithPgBackRest(deployment)
               from repository in RepositoryHost.ReachedBy(deployment.Topology, node.Definition)
               where mounted.Contains(repository)
               select (node, repository),
        ];
    }

    /// <summary>The result where there is nothing to do.</summary>
    public PgBackRestMount Unchanged() => _place.Describe();

    /// <summary>Reads the current state. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>PackageMissing</c>, <c>MountPointInUse</c>, <c>RepositoryStale</c>; those of <see cref="RepositoryGuard"/>,
    /// when another file system is mounted there; those of <see cref="NodeFiles"/>.
    /// </exception>
    public static async Task<MountRepository> PrepareAsync(
        DeploymentSession deployment, INode node, RepositorySettings repository, CancellationToken cancellation)
    {
        var place = await RepositoryPlace.ReadAsync(node, repository, cancellation).ConfigureAwait(false);
        if (repository.Type == RepositoryType.Nfs)
        {
            var test = new ObservingCommand("test", "-x", NfsHelper) { AcceptedExitCodes = [0, 1] };
            if ((await node.RunAsync(test, cancellation).ConfigureAwait(false)).ExitCode != 0)
            {
                throw PackageMissing(node);
            }
        }

        if (place.Mounted is not null)
        {
            await RepositoryGuard.DemandAsync(node, repository, cancellation).ConfigureAwait(false);
            var found = await new RepositoryAccess(deployment, node, repository).ReadAsync(cancellation)
                .ConfigureAwait(false);
            return new MountRepository(deployment, place, isMade: true, found is { IsNew: false, Closed: null });
        }

        var directory = place.Entry.Directory;
        var point = await NodeFiles.StatAsync(node, directory, cancellation).ConfigureAwait(false);
        if (point is not null && (point.Kind != NodeFileKind.Directory
            || (await NodeFiles.ListAsync(node, directory, cancellation).ConfigureAwait(false)).Count > 0))
        {
            throw MountPointInUse(node, directory, point.Kind);
        }

        return new MountRepository(deployment, place, point is not null, isOwned: false);
    }

    /// <summary>
    /// Mounts the file system. Verifies it in the kernel's mount table, and by a test file that pgBackRest's user
    /// writes.
    /// </summary>
    /// <param name="timeLimit">The longest time for mounting.</param>
    /// <exception cref="DrException">
    /// <c>MountFailed</c>: fstab is unchanged. <c>OwnershipRefused</c>, <c>RepositoryNotWritable</c>,
    /// <c>RepositoryOwnerDiffers</c>: it is mounted. <c>RunHoldsNode</c>, those of <see cref="RepositoryGuard"/> and of
    /// <see cref="NodeFiles"/>.
    /// </exception>
    public async Task<PgBackRestMount> RunAsync(ChangePermit permit, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var changing = await _deployment.Nodes.ChangingAsync(_place.Node, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation, permit.Command).ConfigureAwait(false);
        var directory = _place.Entry.Directory;
        var changes = new List<string>();
        if (!_isMade)
        {
            var make = AsOwner.Run(directory, "mkdir", "-p", "--", directory);
            await node.RunAsync(make, cancellation).ConfigureAwait(false);
        }

        if (!_place.IsListed)
        {
            await _place.WriteTableAsync(node, _place.Entry.In(_place.Table ?? ""), cancellation).ConfigureAwait(false);
            changes.Add(FileSystemEntry.Table);
        }

        if (_place.Mounted is null)
        {
            await MountAsync(node, timeLimit, cancellation).ConfigureAwait(false);
            changes.Add("mounted");
        }

        await RepositoryGuard.DemandAsync(node, _place.Repository, cancellation).ConfigureAwait(false);
        if (await OwnAsync(node, cancellation).ConfigureAwait(false))
        {
            changes.Add("owner");
        }

        await RequireWritableAsync(node, cancellation).ConfigureAwait(false);
        var now = await RepositoryPlace.ReadAsync(node, _place.Repository, cancellation).ConfigureAwait(false);
        return now.Describe(changes);
    }

    private async Task MountAsync(SharedNode node, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var directory = _place.Entry.Directory;
        var mount = new ChangingCommand("mount", directory) { User = "root", TimeLimit = timeLimit };
        var (_, failure) = await DrException.TryAsync(() => node.RunAsync(mount, cancellation)).ConfigureAwait(false);
        if (failure is null
            && await RepositoryGuard.FindAsync(node, directory, cancellation).ConfigureAwait(false) is not null)
        {
            return;
        }

        // Even after a cancellation: a line that cannot be mounted must not stay.
        if (!_place.IsListed)
        {
            await _place.RestoreTableAsync(node, CancellationToken.None).ConfigureAwait(false);
        }

        if (!_isMade)
        {
            var remove = AsOwner.Run(AsOwner.FolderOf(directory), "rmdir", "--", directory) with
            {
                AcceptedExitCodes = [0, 1],
            };
            await node.RunAsync(remove, CancellationToken.None).ConfigureAwait(false);
        }

        throw MountFailed(failure);
    }

    // Only a new repository gets an owner. An empty one that is closed to this user may be another node's.
    private async Task<bool> OwnAsync(SharedNode node, CancellationToken cancellation)
    {
        const int InUse = 3;
        const string Script =
            """
            set -e
            if as_user "$2" mkdir -m 0750 -- "$1" 2>/dev/null; then exit; fi
            if [ ! -d "$1" ]; then make_folder "$1" "$2" 0750; exit; fi
            content=$(ls -A -I lost+found -- "$1") && [ -z "$content" ] || exit 3
            as_owner "${1%/*}" chown -h -- "$2:$2" "$1"
            """;
        var (access, path) = (new RepositoryAccess(_deployment, node, _place.Repository), _place.Repository.Path);
        var (isNew, closed) = await access.ReadAsync(cancellation).ConfigureAwait(false);
        if (!isNew && closed is null)
        {
            return false;
        }

        var numbers = await access.ReadNumbersAsync(cancellation).ConfigureAwait(false);
        if (closed is var (owner, folder) && (folder != path || numbers.Values.Distinct().Count() > 1))
        {
            throw access.RepositoryOwnerDiffers(owner, folder, numbers);
        }

        var command = AsOwner.Script(Script, path, Owner) with
        {
            Title = $"the change of the owner of {path} to {Owner}",
            AcceptedExitCodes = [0, 1, InUse],
        };
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return result.ExitCode switch
        {
            0 => true,
            InUse when closed is { } used => throw access.RepositoryOwnerDiffers(used.Owner, used.Folder, numbers),
            _ => throw OwnershipRefused(result.Error.Trim()),
        };
    }

    private async Task RequireWritableAsync(SharedNode node, CancellationToken cancellation)
    {
        const string Script = """part=$(mktemp "$1/.zabbixdr.XXXXXXXX") && rm -- "$part" """;
        var command = new ChangingCommand("sh", "-ec", Script, "sh", _place.Repository.Path)
        {
            User = Owner,
            Title = $"the writing of a file in {_place.Repository.Path}",
            AcceptedExitCodes = [0, 1],
        };
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        if (result.ExitCode != 0)
        {
            throw RepositoryNotWritable(result.Error.Trim());
        }
    }

    /// <error>The program that mounts NFS is not installed.</error>
    private static DrException PackageMissing(INode node) => DrException.Of(
        DrErrorKind.NotFound,
        node.Name,
        "Looking for the NFS mount helper",
        $"{NfsHelper} does not exist",
        "Install it: apt-get install nfs-common on Debian, dnf install nfs-utils on RHEL.");

    /// <error>The mount point is not an empty directory.</error>
    private static DrException MountPointInUse(INode node, string directory, NodeFileKind kind) => DrException.Of(
        DrErrorKind.InvalidData,
        node.Name,
        $"Checking the mount point {directory}",
        kind == NodeFileKind.Directory
            ? "nothing is mounted there, and it is not empty: the mount would hide its content"
            : $"it is not a directory, but {kind}",
        "pgBackRest may have written there while nothing was mounted. Check the content, and move it elsewhere.");

    /// <error>The repository could not be mounted. /etc/fstab is unchanged.</error>
    private DrException MountFailed(DrException? cause)
    {
        var reason = cause?.Message.TrimEnd('.')
            ?? "nothing is mounted there, and mount reported no error: with nofail it is silent about a missing device";
        var server = _place.Repository.Server;
        return DrException.Of(
            cause?.Kind ?? DrErrorKind.Remote,
            _place.Node.Name,
            $"Mounting {_place.Entry.Source} at {_place.Entry.Directory}",
            $"{reason}. {FileSystemEntry.Table} is unchanged",
            _place.Repository.Type == RepositoryType.Nfs
                ? $"Check the connection to {server} (TCP 2049), its exports (showmount -e {server}), "
                    + "and whether this node may mount them."
                : "Correct device, fileSystem or mountOptions in the topology file.",
            cause);
    }

    /// <error>The owner of the repository's directory could not be changed.</error>
    private DrException OwnershipRefused(string said) => DrException.Of(
        DrErrorKind.Permission,
        _place.Node.Name,
        $"Changing the owner of {_place.Repository.Path} to {Owner}",
        $"{said}; it is mounted",
        "An NFS server that maps root to nobody (root_squash) refuses it. Change the owner on the server "
        + "to this user's uid, or export the directory with no_root_squash.");

    /// <error>The database user cannot write to the mounted repository.</error>
    private DrException RepositoryNotWritable(string said) => DrException.Of(
        DrErrorKind.Permission,
        _place.Node.Name,
        $"Writing a file in {_place.Repository.Path} as {Owner}",
        $"{said}; it is mounted",
        "Change the directory's owner to this user (by uid, if an NFS server maps users), "
        + "and check whether the export is read-only.");
}
