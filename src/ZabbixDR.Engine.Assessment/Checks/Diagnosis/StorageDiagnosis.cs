using ZabbixDR.Engine.Backups.Mounting;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Checks.Diagnosis;

/// <summary>Repositories in a file system: the file server, the mount, the owner, permissions and free space.</summary>
/// <checks commands="Debug-DrDeployment">
/// <check id="storage">The storage was not checked: the status is Skipped or Error.</check>
/// <check id="storage.ok">The database user can write to the repository, and it has free disk space.</check>
/// <check id="storage.denied">The database user cannot access the repository's path.</check>
/// <check id="storage.full">The file system has almost no disk space, or no inodes, left.</check>
/// <check id="storage.hangs">Access to the repository's path hangs.</check>
/// <check id="storage.mount-differs">The mounted file system is not the one in the topology.</check>
/// <check id="storage.not-mounted">The repository's file system is not mounted.</check>
/// <check id="storage.not-writable">The database user owns the repository, but cannot write to it.</check>
/// <check id="storage.owner-differs">Files of the repository belong to another user.</check>
/// <check id="storage.path-missing">The repository's path does not exist.</check>
/// <check id="storage.read-only">The file system is mounted read-only.</check>
/// <check id="storage.room-unknown">The free disk space could not be read.</check>
/// <check id="storage.server-silent">The node cannot connect to the file server.</check>
/// <check id="storage.server-unknown">The node cannot resolve the name of the file server.</check>
/// <check id="storage.stale">The NFS file handle of the mount is stale.</check>
/// </checks>
internal sealed class StorageDiagnosis : ICheck
{
    // NFS 4. Version 3 also needs the port mapper.
    private const int NfsPort = 2049;

    // Two WAL segments of 16 MiB: while one is pushed, the next one arrives.
    private const long LeastRoom = 2 * 16L * 1024 * 1024;

    // A file server that hangs never answers. The commands read only names and attributes.
    private static readonly TimeSpan s_answer = TimeSpan.FromSeconds(10);

    // To list the directories of the stanza and of its sets. It grows with the number of sets, some thousand a second.
    private static readonly TimeSpan s_list = TimeSpan.FromSeconds(30);

    public string Id => "storage";

    public string Title => "The file systems of the repositories work";

    public string? NotApplicable(DrTopology topology) => topology.PgBackRest is null
        ? "the topology file has no pgbackrest"
        : topology.PgBackRest.Repositories.Any(IsDirectory) ? null : "no repository is a directory of the nodes";

    public Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation) =>
        CheckContext.OnEachAsync(
            context.NodesWith(IsDirectory), (node, stop) => OnNodeAsync(context, node, stop), cancellation);

    private static bool IsDirectory(RepositorySettings repository) => repository.Type.IsFileSystem();

    private async Task<IReadOnlyList<DrCheck>> OnNodeAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var results = new List<DrCheck>();
        var user = context.Deployment.PgBackRest.UserOn(node.Definition);
        var repositories = RepositoryHost.ReachedBy(context.Deployment.Topology, node.Definition).Where(IsDirectory);
        foreach (var repository in repositories)
        {
            var probe = new DiagnosisProbe(this, node);
            var access = new RepositoryAccess(context.Deployment, node, repository);
            var result = await CheckAsync(probe, access, repository, user, cancellation).ConfigureAwait(false);
            results.Add(probe.Complete(result));
        }

        return results;
    }

    private static async Task<DrCheck> CheckAsync(
        DiagnosisProbe probe, RepositoryAccess access, RepositorySettings repository, string user,
        CancellationToken cancellation)
    {
        try
        {
            return await CheckServerAsync(probe, repository, cancellation).ConfigureAwait(false)
                ?? await CheckMountAsync(probe, repository, cancellation).ConfigureAwait(false)
                ?? await CheckPermissionsAsync(probe, access, repository, user, cancellation).ConfigureAwait(false)
                ?? await CheckOwnersAsync(probe, access, repository, user, cancellation).ConfigureAwait(false)
                ?? await CheckRoomAsync(probe, repository.Path, user, cancellation).ConfigureAwait(false)
                ?? Verdict.Fine("ok", $"{user} can write to {repository.Path}, and it has free space");
        }
        catch (DrException failure) when (NodeErrors.IsCommandTimedOut(failure))
        {
            // If the node itself does not answer, nothing is known about its storage.
            return await probe.WhyUnreachableAsync(cancellation).ConfigureAwait(false) is { } unreachable
                ? Verdict.Unknown(unreachable)
                : Verdict.Fault(
                    "hangs", $"{repository.Path} does not answer: {failure.Message}", WhenHanging(repository));
        }
        catch (DrException failure)
        {
            return failure.Id == "RepositoryStale" ? Verdict.Fault("stale", failure) : Verdict.Unknown(failure);
        }
    }

    private static string IfGone(RepositorySettings repository) =>
        repository.Mount is null ? "" : $"If it does not come back, run {DismountRepository.ForceCommand(repository)}.";

    private static string WhenHanging(RepositorySettings repository) => repository.Server is { } server
        ? $"Bring the file server {server} back. Until then, every access hangs, and so does archiving. "
            + IfGone(repository)
        : $"Check the node's kernel log and the device. {IfGone(repository)}".TrimEnd();

    private static async Task<DrCheck?> CheckServerAsync(
        DiagnosisProbe probe, RepositorySettings repository, CancellationToken cancellation)
    {
        if (repository is not { Type: RepositoryType.Nfs, Server: { } server })
        {
            return null;
        }

        if ((await probe.RunAsync(NameLookup.Command(server), cancellation).ConfigureAwait(false)).ExitCode != 0)
        {
            return Verdict.Fault(
                "server-unknown",
                $"the node cannot resolve the name {server}",
                "Correct pgbackrest.repository.server in the topology file, or DNS on the node.");
        }

        var closed = await PortTrial.WhyClosedAsync([probe.Node], server, NfsPort, cancellation).ConfigureAwait(false);
        probe.Saw($"a connection to {server}, TCP {NfsPort}", closed ?? "no error");
        if (closed is not null && await probe.WhyUnreachableAsync(cancellation).ConfigureAwait(false) is { } failure)
        {
            throw failure;
        }

        return closed is null ? null : Verdict.Fault(
            "server-silent",
            $"the node cannot connect to the file server {server}: {closed}",
            $"Check whether the server is running, and whether a firewall blocks TCP {NfsPort}. "
            + $"On the server, exportfs -v must list {repository.Export} for this node. {IfGone(repository)}");
    }

    private static async Task<DrCheck?> CheckMountAsync(
        DiagnosisProbe probe, RepositorySettings repository, CancellationToken cancellation)
    {
        try
        {
            await RepositoryGuard.DemandAsync(probe.Node, repository, cancellation).ConfigureAwait(false);
            if (repository.Mount is { } mount)
            {
                probe.Saw("/proc/self/mountinfo", $"{mount} is mounted as in the topology file");
            }

            return null;
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.Precondition)
        {
            var id = failure.Id switch
            {
                "RepositoryNotMounted" => "not-mounted",
                "RepositoryReadOnly" => "read-only",
                _ => "mount-differs",
            };
            return Verdict.Fault(id, failure);
        }
    }

    private static async Task<DrCheck?> CheckPermissionsAsync(
        DiagnosisProbe probe, RepositoryAccess access, RepositorySettings repository, string user,
        CancellationToken cancellation)
    {
        var path = repository.Path;
        var closed = (await access.ReadAsync(cancellation).ConfigureAwait(false)).Closed;
        var stat = new ObservingCommand("stat", "--format=%U:%G %a %F", "--", path)
        {
            User = user,
            TimeLimit = s_answer,
        };
        var described = await probe.RunAsync(stat, cancellation).ConfigureAwait(false);
        if (described.ExitCode != 0 && repository.Type == RepositoryType.Nfs && closed is var (number, folder))
        {
            return await OwnerDiffersAsync(access, number, folder, cancellation).ConfigureAwait(false);
        }

        if (described.ExitCode != 0)
        {
            return described.Error.Contains("No such file", StringComparison.Ordinal)
                ? Verdict.Fault(
                    "path-missing",
                    $"{path} does not exist",
                    "Mount the file system, or correct the path in the topology file. "
                    + "Initialize-PgBackRestStanza creates a new repository.")
                : Verdict.Fault(
                    "denied",
                    $"{user} cannot access {path}: {described.Error.Trim()}",
                    $"Give {user} access to every parent directory.");
        }

        if (closed is not { } found || found.Folder != path)
        {
            return null;
        }

        if (await IsReadOnlyAsync(probe, path, cancellation).ConfigureAwait(false))
        {
            return Verdict.Fault(
                "read-only",
                $"the file system of {path} is mounted read-only",
                "See the kernel log of the node: a file system becomes read-only after an error. "
                + "Then remount it read-write.");
        }

        var owner = described.Output.Split(':')[0];
        return owner == user
            ? Verdict.Fault(
                "not-writable",
                $"{path} belongs to {user}, who cannot write to it: {described.Output.Trim()}",
                $"Run chmod u+rwx {path}.")
            : await OwnerDiffersAsync(access, found.Owner, path, cancellation).ConfigureAwait(false);
    }

    private static async Task<bool> IsReadOnlyAsync(DiagnosisProbe probe, string path, CancellationToken cancellation)
    {
        var command = new ObservingCommand("findmnt", "--noheadings", "--output=OPTIONS", "--target", path)
        {
            TimeLimit = s_answer,
        };
        var mounted = await probe.RunAsync(command, cancellation).ConfigureAwait(false);

        // If several file systems are mounted there, the last one is in use.
        return mounted.Output.Trim().Split('\n')[^1].Split(',').Contains("ro");
    }

    private static async Task<DrCheck?> CheckOwnersAsync(
        DiagnosisProbe probe, RepositoryAccess access, RepositorySettings repository, string user,
        CancellationToken cancellation)
    {
        // find returns to the directory where it started. The user may not be allowed to enter that.
        string[] find =
        [
            "find", repository.Path, "-maxdepth", "3", "-name", "lost+found", "-prune",
            "-o", "!", "-user", user, "!", "-writable", "-printf", "%U %p\\n", "-quit",
        ];
        var command = new ObservingCommand("env", ["--chdir=/", .. find]) { User = user, TimeLimit = s_list };
        var found = await probe.RunAsync(command, cancellation).ConfigureAwait(false);
        return found.Output.Trim().Split(' ', 2) is [var owner, var file]
            ? await OwnerDiffersAsync(access, owner, file, cancellation).ConfigureAwait(false)
            : null;
    }

    private static async Task<DrCheck> OwnerDiffersAsync(
        RepositoryAccess access, string owner, string file, CancellationToken cancellation)
    {
        var numbers = await access.ReadNumbersAsync(cancellation).ConfigureAwait(false);
        return Verdict.Fault("owner-differs", access.RepositoryOwnerDiffers(owner, file, numbers));
    }

    private static async Task<DrCheck?> CheckRoomAsync(
        DiagnosisProbe probe, string path, string user, CancellationToken cancellation)
    {
        var command = DiskSpace.Command(user, path) with { TimeLimit = s_answer };
        var room = await probe.RunAsync(command, cancellation).ConfigureAwait(false);
        if (DiskSpace.Of(path, room) is not { Free: { } free } disk)
        {
            var finding = $"df does not show the free space of {path}: {room.Error.Trim()}";
            return Verdict.Doubt("room-unknown", finding, "Run df -h on the node.");
        }

        const string Remedy =
            "Enlarge the file system, or remove backup sets. Until then, WAL accumulates on the primary.";
        var left = NodeDisks.LacksInodes(disk) ? $"{disk.FreeInodes} inodes" : ByteSize.ToText(free);
        return NodeDisks.LacksInodes(disk) || free < LeastRoom
            ? Verdict.Fault("full", $"the file system of {path} has only {left} free", Remedy)
            : null;
    }
}
