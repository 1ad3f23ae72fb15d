using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>
/// Checks that a node writes to the repository and not to the empty directory below its mount point. It reads only the
/// kernel's mount table, which does not block if a file server hangs.
/// </summary>
public static class RepositoryGuard
{
    private static readonly string[] s_nfs = ["nfs", "nfs4"];

    private static ObservingCommand ReadMounts => new("cat", "/proc/self/mountinfo");

    /// <summary>Checks that the topology's file system is mounted on the node and can be written.</summary>
    /// <param name="repository">The repository. Nothing is checked if it has no mount, such as a bucket.</param>
    /// <exception cref="DrException">
    /// <c>RepositoryNotMounted</c>, <c>RepositoryMountDiffers</c>, <c>RepositoryReadOnly</c>, and those of
    /// <see cref="INode"/>.
    /// </exception>
    public static async Task DemandAsync(INode node, RepositorySettings repository, CancellationToken cancellation)
    {
        if (repository.Mount is null)
        {
            return;
        }

        var table = await node.RunAsync(ReadMounts, cancellation).ConfigureAwait(false);
        Judge(node.Name, repository, table.Output);
    }

    /// <summary>
    /// Checks a repository that seems to have no stanza, where the topology names no mount: the node's fstab may.
    /// A repository that has the stanza is not checked, since an old line of fstab says nothing against it.
    /// </summary>
    /// <exception cref="DrException"><c>RepositoryNotMounted</c>, and those of <see cref="INode"/>.</exception>
    internal static async Task DemandMountOfFstabAsync(
        INode node, RepositorySettings repository, CancellationToken cancellation)
    {
        if (await FindMissingMountAsync(node, repository, cancellation).ConfigureAwait(false) is { } directory)
        {
            throw RepositoryNotMounted(node.Name, repository, directory);
        }
    }

    /// <summary>
    /// The mount point that fstab has for a repository without one in the topology, if nothing is mounted there.
    /// </summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    internal static async Task<string?> FindMissingMountAsync(
        INode node, RepositorySettings repository, CancellationToken cancellation)
    {
        if (await FindInFstabAsync(node, repository, cancellation).ConfigureAwait(false) is not { } entry)
        {
            return null;
        }

        // Another file system may be mounted further down instead.
        var mounts = await FindAboveAsync(node, repository.Path, cancellation).ConfigureAwait(false);
        return mounts is [var top, ..] && top.Directory.Length < entry.Directory.Length ? entry.Directory : null;
    }

    // The nearest line above the repository. That of the root file system does not count.
    private static async Task<FileSystemEntry?> FindInFstabAsync(
        INode node, RepositorySettings repository, CancellationToken cancellation)
    {
        var isOnNode = repository.Host is null || repository.Host == node.Name;
        if (!isOnNode || repository is not { Type: RepositoryType.Posix or RepositoryType.Cifs, Mount: null })
        {
            return null;
        }

        var read = new ObservingCommand("cat", "--", FileSystemEntry.Table) { AcceptedExitCodes = [0, 1] };
        var table = (await node.RunAsync(read, cancellation).ConfigureAwait(false)).Output;
        var parts = repository.Path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        return parts.Select((_, skipped) => FileSystemEntry.Find(table, $"/{string.Join('/', parts[..^skipped])}"))
            .FirstOrDefault(entry => entry is not null);
    }

    /// <summary>The file system that is mounted on a directory of a node; null if there is none.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    internal static async Task<MountedFileSystem?> FindAsync(
        INode node, string directory, CancellationToken cancellation) =>
        Find((await node.RunAsync(ReadMounts, cancellation).ConfigureAwait(false)).Output, directory);

    /// <summary>The mounts that a path is on, the visible one first. There are two with an automount.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    internal static async Task<IReadOnlyList<MountedFileSystem>> FindAboveAsync(
        INode node, string path, CancellationToken cancellation)
    {
        var table = (await node.RunAsync(ReadMounts, cancellation).ConfigureAwait(false)).Lines;
        var above = table.Select(Read).OfType<MountedFileSystem>().Reverse()
            .Where(one => DiskSpace.IsOn(path, one.Directory)).ToList();
        var nearest = above.MaxBy(one => one.Directory.Length)?.Directory;
        return above.FindAll(one => one.Directory == nearest);
    }

    /// <summary>A repository's mount point without a trailing slash.</summary>
    internal static string DirectoryOf(RepositorySettings repository) =>
        repository.Mount!.Length > 1 ? repository.Mount.TrimEnd('/') : repository.Mount;

    /// <summary>The type that the kernel must list; null for any. A bind mount has the type of its source.</summary>
    internal static string? MountedTypeOf(RepositorySettings repository) =>
        repository.FileSystem is "none" or "auto" ? null : repository.FileSystem;

    /// <summary>Checks a mount table in the format of <c>/proc/PID/mountinfo</c> (proc(5)).</summary>
    internal static void Judge(string node, RepositorySettings repository, string table)
    {
        var directory = DirectoryOf(repository);
        var mount = Find(table, directory) ?? throw RepositoryNotMounted(node, repository, directory);
        DemandSame(node, repository, mount);
        if (mount.Options.Contains("ro"))
        {
            throw RepositoryReadOnly(node, repository, mount);
        }
    }

    /// <summary>Checks that the mounted file system is the one in the topology.</summary>
    /// <exception cref="DrException"><c>RepositoryMountDiffers</c>.</exception>
    internal static void DemandSame(string node, RepositorySettings repository, MountedFileSystem mount)
    {
        var source = $"{repository.Server}:{repository.Export}";
        if (repository.Type == RepositoryType.Nfs && !s_nfs.Contains(mount.Type))
        {
            throw RepositoryMountDiffers(node, repository, $"NFS, {source}", mount);
        }

        if (repository.Type == RepositoryType.Nfs && mount.Source.TrimEnd('/') != source.TrimEnd('/'))
        {
            throw RepositoryMountDiffers(node, repository, source, mount);
        }

        if (MountedTypeOf(repository) is { } type && mount.Type != type)
        {
            throw RepositoryMountDiffers(node, repository, type, mount);
        }
    }

    // If several file systems are mounted on one directory, the last one is visible.
    private static MountedFileSystem? Find(string table, string directory) =>
        table.Split('\n').Select(Read).LastOrDefault(one => one?.Directory == directory);

    // proc(5): id, parent, device, root, directory, options, optional fields up to a single -, then type, source and
    // the options of the file system.
    private static MountedFileSystem? Read(string line)
    {
        var fields = line.Split(' ');
        var dash = Array.IndexOf(fields, "-");
        if (dash < 6 || fields.Length < dash + 4)
        {
            return null;
        }

        return new MountedFileSystem(
            FileSystemEntry.Unescaped(fields[4]),
            fields[dash + 1],
            FileSystemEntry.Unescaped(fields[dash + 2]),
            [.. fields[5].Split(','), .. fields[dash + 3].Split(',')]);
    }

    private static string SourceOf(RepositorySettings repository) => repository.Mount is null
        ? $"its line from {FileSystemEntry.Table}"
        : "pgbackrest.repository.mount from the topology file";

    private static string Checking(RepositorySettings repository) =>
        $"Checking the mount of repository {repository.Number}";

    /// <error>Nothing is mounted where the topology or /etc/fstab expects the repository.</error>
    private static DrException RepositoryNotMounted(string node, RepositorySettings repository, string directory) =>
        DrException.Of(
            DrErrorKind.Precondition,
            node,
            Checking(repository),
            $"nothing is mounted at {directory}: "
                + "backups would fill the node's own disk and be missing when they are needed",
            repository.Type == RepositoryType.Nfs
                ? "Mount it with Mount-PgBackRestRepository. "
                    + $"If that fails, check the connection to {repository.Server} (TCP 2049)."
                : $"Mount it: mount {directory}. If nothing should be mounted there, remove {SourceOf(repository)}.")
            .Advising(repository.Type == RepositoryType.Nfs ? [RepairCmdlets.Mount] : []);

    /// <error>The mounted file system is not the one that the topology expects.</error>
    private static DrException RepositoryMountDiffers(
        string node, RepositorySettings repository, string expected, MountedFileSystem found) =>
        DrException.Of(
            DrErrorKind.Precondition,
            node,
            Checking(repository),
            $"{found.Source} ({found.Type}) is mounted at {found.Directory}, but the topology expects {expected}",
            "Mount the file system that the topology expects, or correct the topology file.");

    /// <error>The repository is mounted read-only.</error>
    private static DrException RepositoryReadOnly(
        string node, RepositorySettings repository, MountedFileSystem found) =>
        DrException.Of(
            DrErrorKind.Precondition,
            node,
            Checking(repository),
            $"{found.Source} is mounted read-only at {found.Directory}",
            "Mount it read-write. A file system that became read-only by itself had an error: "
                + "check the node's kernel log first.");
}
