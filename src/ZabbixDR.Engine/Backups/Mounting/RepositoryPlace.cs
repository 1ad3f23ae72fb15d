using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Backups.Mounting;

/// <summary>The current state of the mount point of one repository on one node.</summary>
/// <param name="Entry">The line that fstab should have.</param>
/// <param name="Table">The content of fstab; null where the node has none.</param>
/// <param name="Mounted">The file system that is mounted there; null where none is.</param>
internal sealed record RepositoryPlace(
    INode Node, RepositorySettings Repository, FileSystemEntry Entry, string? Table, MountedFileSystem? Mounted)
{
    private const string TableCopy = $"{FileSystemEntry.Table}.zabbixdr";
    private const string UsualOptions = "defaults,noatime,nofail";
    private const UnixFileMode TableMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>Whether fstab has that line, and no other one for the directory.</summary>
    public bool IsListed => Entry.In(Table ?? "") == Table;

    /// <summary>Whether the topology says enough about a repository to mount it.</summary>
    public static bool CanMount(RepositorySettings repository) => EntryOf(repository) is not null;

    /// <summary>
    /// The repositories that nodes mount themselves: those of type nfs, and directories whose device is in the
    /// topology.
    /// </summary>
    /// <param name="number">The number of one repository; null for all.</param>
    /// <exception cref="DrException"><c>SectionMissing</c>, <c>NothingToMount</c>.</exception>
    public static IReadOnlyList<RepositorySettings> Mountable(DeploymentSession deployment, int? number)
    {
        _ = deployment.PgBackRest;
        var found = deployment.Topology.PgBackRest!.Repositories
            .Where(one => CanMount(one) && (number is null || one.Number == number)).ToList();
        return found.Count > 0 ? found : throw NothingToMount(number);
    }

    /// <summary>Reads the state. Changes nothing.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public static async Task<RepositoryPlace> ReadAsync(
        INode node, RepositorySettings repository, CancellationToken cancellation)
    {
        var entry = EntryOf(repository)!;
        var table = await NodeFiles.ReadTextAsync(node, FileSystemEntry.Table, cancellation, user: null)
            .ConfigureAwait(false);
        var mounted = await RepositoryGuard.FindAsync(node, entry.Directory, cancellation).ConfigureAwait(false);
        return new RepositoryPlace(node, repository, entry, table, mounted);
    }

    /// <summary>Replaces fstab, and keeps a copy of the old one beside it.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public async Task WriteTableAsync(IChangingNode node, string text, CancellationToken cancellation)
    {
        const string Path = FileSystemEntry.Table;
        if (Table is not null)
        {
            var copy = AsOwner.Run("/etc", "cp", "-pT", "--", Path, TableCopy);
            await node.RunAsync(copy, cancellation).ConfigureAwait(false);
        }

        var attributes = new FileAttributesOnNode("root", "root", TableMode);
        var content = Encoding.UTF8.GetBytes(text);
        await NodeFiles.WriteAsync(node, Path, content, attributes, cancellation).ConfigureAwait(false);
        try
        {
            await ReloadAsync(node, cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (error is DrException or OperationCanceledException)
        {
            await RestoreTableAsync(node, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Undoes <see cref="WriteTableAsync"/>: the copy takes its place again.</summary>
    public async Task RestoreTableAsync(IChangingNode node, CancellationToken cancellation)
    {
        var restore = Table is null
            ? AsOwner.Run("/etc", "rm", "-f", "--", FileSystemEntry.Table)
            : AsOwner.Run("/etc", "mv", "-fT", "--", TableCopy, FileSystemEntry.Table);
        await node.RunAsync(restore, cancellation).ConfigureAwait(false);
        await ReloadAsync(node, cancellation).ConfigureAwait(false);
    }

    /// <summary>The state as the cmdlets return it.</summary>
    public PgBackRestMount Describe(params IReadOnlyList<string> changes) => new()
    {
        Node = Node.Name,
        Repository = Repository.Number,
        Directory = Entry.Directory,
        Source = Mounted?.Source,
        FileSystem = Mounted?.Type,
        Changes = changes,
    };

    // systemd makes units from the lines of fstab, and warns if it has not read the new ones.
    private static async Task ReloadAsync(IChangingNode node, CancellationToken cancellation)
    {
        var reload = new ChangingCommand("systemctl", "daemon-reload") { User = "root" };
        await node.RunAsync(reload with { TimeLimit = TimeSpan.FromMinutes(2) }, cancellation).ConfigureAwait(false);
    }

    private static FileSystemEntry? EntryOf(RepositorySettings repository)
    {
        if (repository.Mount is null)
        {
            return null;
        }

        var (directory, options) = (RepositoryGuard.DirectoryOf(repository), repository.MountOptions ?? UsualOptions);
        return repository switch
        {
            { Type: RepositoryType.Nfs } =>
                new FileSystemEntry($"{repository.Server}:{repository.Export}", directory, "nfs", options),
            { Device: { } device } => new FileSystemEntry(device, directory, repository.FileSystem!, options),
            _ => null,
        };
    }

    /// <error>The topology has no such repository that nodes mount.</error>
    private static DrException NothingToMount(int? number) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Looking for {(number is null ? "repositories" : $"repository {number}")} that nodes mount",
        "the topology has none (type nfs, or posix with mount, device and fileSystem)",
        "A directory that is mounted by other means needs only mount. An object store is never mounted.");
}
