using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.References;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>A node whose files are restored.</summary>
/// <param name="Archive">The archive that has the files.</param>
/// <param name="Folders">The files by folder, in the order in which they are put in place.</param>
/// <param name="Size">The size of the files, in bytes.</param>
/// <param name="Services">The running services that read the files only at their start.</param>
internal sealed record NodeToRestore(
    INode Node,
    ArchiveToRestore Archive,
    IReadOnlyList<FolderToRestore> Folders,
    long Size,
    IReadOnlyList<ServiceToRestart> Services)
{
    /// <summary>Those of the services that the run restarts.</summary>
    public IReadOnlyList<ServiceToRestart> Restarts { get; init; } = [];

    /// <summary>The units that use the files, and are stopped although they start with the host.</summary>
    public IReadOnlyList<string> Stopped { get; init; } = [];

    /// <summary>The folders that the node's services and jobs need.</summary>
    public IReadOnlyList<NeededFolder> Needed { get; init; } = [];

    /// <summary>All entries of the node, in the order of its archive.</summary>
    public IReadOnlyList<ManifestEntry> Entries { get; init; } = [];

    /// <summary>What a step may take in addition: each folder costs a command, and each file a write to disk.</summary>
    public TimeSpan TimeForMany => TimeSpan.FromMinutes((Folders.Count / 100 * 5) + (Paths.Count / 5000));

    /// <summary>The folders as a step stores them.</summary>
    public IReadOnlyList<FolderToRestore> StoredFolders => [.. Folders.Select(folder => folder.Abridged(Entries))];

    /// <summary>Whether pgBackRest's files among them would cost backups.</summary>
    public RestoredRetention Retention { get; init; } = RestoredRetention.None;

    /// <summary>Whether the whole host is rebuilt.</summary>
    public bool IsRebuilt { get; init; }

    /// <summary>The folders to create if they are missing: all in a rebuild, else those above the files.</summary>
    public IEnumerable<NeededFolder> FoldersToMake => Needed.Where(needed => IsRebuilt
        || Folders.Any(folder => $"{folder.Folder}/".StartsWith($"{needed.Path}/", StringComparison.Ordinal)));

    /// <summary>The node, in a run that starts some units after the restore.</summary>
    public NodeToRestore WithStart(IReadOnlyList<string> units) => this with
    {
        Restarts = [.. Services.Where(service => units.Contains(service.Unit))],
        Stopped = [.. Stopped.Except(units)],
    };

    /// <summary>The units that the user must restart.</summary>
    public IEnumerable<string> LeftToRestart => Services.Except(Restarts).Select(service => service.Unit);

    /// <summary>All paths that are restored.</summary>
    public IReadOnlyList<string> Paths => [.. Folders.SelectMany(folder => folder.Paths).Order(StringComparer.Ordinal)];

    /// <summary>Compares the files with those on the node, and checks that they can be restored there.</summary>
    /// <param name="archived">The node in its archive.</param>
    /// <param name="paths">The paths to restore, without control characters.</param>
    /// <returns>What to restore; null if the node has it already.</returns>
    /// <exception cref="DrException">
    /// <c>ConfigurationPathNotArchived</c>, <c>ConfigurationPathNotCovered</c>, <c>ConfigurationOwnersMissing</c>, and
    /// those of reading the node.
    /// </exception>
    public static async Task<NodeToRestore?> LookAsync(
        DeploymentSession deployment,
        INode node,
        ArchivedNode archived,
        IReadOnlySet<string> paths,
        CancellationToken cancellation)
    {
        var withOthers = archived.Files.Others?.Entries.Any(entry => paths.Contains(SafeText.Of(entry.Path))) is true;
        var entries = EntryDifference.ByPath(withOthers ? archived.Files.AllEntries() : archived.Files.Entries);
        var wanted = entries.Values.Where(entry => paths.Contains(SafeText.Of(entry.Path))).ToList();
        if (paths.Except(wanted.Select(entry => SafeText.Of(entry.Path))).FirstOrDefault() is { } unknown)
        {
            throw ConfigurationPathNotArchived(archived.Archive.Path, node, unknown);
        }

        var references = archived.Files.References;
        var obstacle = withOthers && archived.Created is []
            ? await RestorablePaths.ObstacleWithOthersAsync(node, deployment.Topology, archived.Files, cancellation)
                .ConfigureAwait(false)
            : RestorablePaths.ObstacleOn(node, deployment.Topology, archived.Files, archived.Created, withOthers);
        if (wanted.Find(entry => obstacle(entry.Path) is not null) is { } outside)
        {
            throw ConfigurationPathNotCovered(node, outside.Path, obstacle(outside.Path)!);
        }

        var live = await ReadLiveAsync(node, archived.Files, wanted, cancellation).ConfigureAwait(false);
        var different = wanted.Where(entry => live.GetValueOrDefault(entry.Path) is not { } now
            || EntryDifference.Between(entry, now).Count > 0).Select(entry => entry.Path)
            .Where(path => !EntryDifference.IsWrittenByPatroni(path, live));
        var needed = (references?.Folders ?? []).Where(folder => NodeReferences.Permits(folder.Path)).ToList();

        // The needed folders exist by the time that the files are written.
        var known = EntryDifference.ByPath(needed.Select(one => one.ToEntry()).Concat(live.Values));
        var mounts = await MountPoint.ReadAsync(node, cancellation).ConfigureAwait(false);
        var folders = FolderToRestore.Sort(different, entries, known, path => obstacle(path) is null, mounts);
        if (folders.Count == 0)
        {
            return null;
        }

        var restored = folders.SelectMany(folder => folder.Paths).Select(path => entries[path]).ToList();
        if (await FindMissingOwnersAsync(node, restored, cancellation).ConfigureAwait(false) is { } refusal)
        {
            throw refusal;
        }

        var used = (references ?? NodeReferences.None).WithOrigins(restored.Select(entry => entry.Path));
        var services = await ServiceToRestart.FindAsync(deployment, node, used, cancellation).ConfigureAwait(false);
        var running = services.Where(service => !service.IsStopped).ToList();
        return new NodeToRestore(node, archived.Archive, folders, restored.Sum(entry => entry.Size), running)
        {
            Stopped = [.. services.Except(running).Select(service => service.Unit)],
            Needed = needed,
            Entries = archived.Files.AllEntries(),
            Retention = await ReadRetentionAsync(deployment, node, archived, restored, cancellation)
                .ConfigureAwait(false),
        };
    }

    private static Task<RestoredRetention> ReadRetentionAsync(
        DeploymentSession deployment, INode node, ArchivedNode archived, List<ManifestEntry> restored,
        CancellationToken cancellation)
    {
        bool IsOfPgBackRest(ManifestEntry entry) =>
            entry.Sha256 is not null && RestoredRetention.Concerns(deployment.Topology, entry.Path);
        var staying = archived.Files.Entries.Where(IsOfPgBackRest).Select(entry => entry.Path)
            .Except(restored.Select(entry => entry.Path));
        var after = archived with { Kept = [.. archived.Kept, .. staying] };
        return restored.Exists(entry => RestoredRetention.Concerns(deployment.Topology, entry.Path))
            ? RestoredRetention.ReadAsync(deployment, node, after, cancellation)
            : Task.FromResult(RestoredRetention.None);
    }

    private static async Task<Dictionary<string, ManifestEntry>> ReadLiveAsync(
        INode node, ManifestNode archived, List<ManifestEntry> wanted, CancellationToken cancellation)
    {
        var content = archived.ContentEntries().Select(entry => entry.Path).ToHashSet(StringComparer.Ordinal);
        var paths = wanted.ConvertAll(entry => entry.Path);
        var above = paths.SelectMany(UnixPath.Ancestors).Distinct().ToList();
        var ofPatroni =
            paths.Where(path => UnixPath.Name(path) is "postgresql.conf" || UnixPath.Extension(path) is ".backup")
            .Select(path => $"{AsOwner.FolderOf(path)}/postgresql.base.conf");
        var live = await LiveConfiguration.StatAsync(node, [.. above, .. paths, .. ofPatroni], cancellation)
            .ConfigureAwait(false);

        // A link in the place of an archived folder is replaced, so what is behind it does not count. A link further up
        // is the host's own layout, and is followed.
        var links = above.Where(path => live.GetValueOrDefault(path)?.Target is not null).ToLookup(content.Contains);
        foreach (var path in links[false])
        {
            live[path] = live[path] with { Type = ManifestEntryType.Directory, Owner = "root", Mode = "0755" };
        }

        var replaced = links[true].ToHashSet(StringComparer.Ordinal);
        return EntryDifference.ByPath(live.Values.Where(one => !UnixPath.Ancestors(one.Path).Any(replaced.Contains)));
    }

    // tar would use the numbers of the old host instead, which may belong to other accounts on a new one.
    internal static async Task<DrException?> FindMissingOwnersAsync(
        INode node, IReadOnlyList<ManifestEntry> entries, CancellationToken cancellation)
    {
        var users = entries.Select(entry => (entry.Owner, entry.Uid)).Distinct();
        var groups = entries.Select(entry => (entry.Group, entry.Gid)).Distinct();
        var missing = await MissingAsync(node, "passwd", users, cancellation).ConfigureAwait(false);
        var without = await MissingAsync(node, "group", groups, cancellation).ConfigureAwait(false);
        return missing.Count + without.Count > 0 ? ConfigurationOwnersMissing(node, missing, without) : null;
    }

    private static async Task<IReadOnlyList<(string Name, int Number)>> MissingAsync(
        INode node, string database, IEnumerable<(string Name, int Number)> wanted, CancellationToken cancellation)
    {
        // An owner without a name has its number as the name.
        var named = wanted.Where(one => one.Name != one.Number.ToString(CultureInfo.InvariantCulture)).ToList();
        if (named.Count == 0)
        {
            return [];
        }

        const int NotAllFound = 2;
        var command = new ObservingCommand("getent", ["--", database, .. named.Select(one => one.Name)])
        {
            AcceptedExitCodes = [0, NotAllFound],
        };
        var found = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        var names = found.Lines.Select(line => line.Split(':')[0]).ToHashSet(StringComparer.Ordinal);
        return named.FindAll(one => !names.Contains(one.Name));
    }

    /// <error>The configuration archive does not have the path.</error>
    private static DrException ConfigurationPathNotArchived(string archive, INode node, string path) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            node.Name,
            $"Looking for {path} in {archive}",
            "the archive does not have it",
            "Compare-DrConfiguration lists what can be restored: "
                + "the paths shown as Changed or Removed.");

    /// <summary>The error for a path that the archive has, but that no restore changes.</summary>
    /// <error>The path is not among those that the module backs up and restores.</error>
    internal static DrException ConfigurationPathNotCovered(INode node, string path, string reason) => DrException.Of(
        DrErrorKind.NotFound,
        node.Name,
        $"Restoring {path}",
        reason,
        "It was not changed. If you trust and need it, restore it by hand with tar.");

    /// <error>Users or groups that own the archived files do not exist on the node.</error>
    private static DrException ConfigurationOwnersMissing(
        INode node, IReadOnlyList<(string Name, int Number)> users, IReadOnlyList<(string Name, int Number)> groups)
    {
        static string Show(string kind, (string Name, int Number) one) =>
            string.Create(CultureInfo.InvariantCulture, $"{kind} {one.Name} ({one.Number})");
        var missing = users.Select(user => Show("user", user)).Concat(groups.Select(group => Show("group", group)));
        return DrException.Refusal(
            DrErrorKind.Precondition,
            node.Name,
            "Checking the owners of the files",
            $"these do not exist there: {string.Join(", ", missing)}",
            "Install the packages that create them, or create them with groupadd and useradd. The "
                + "numeric IDs are those of the old host, and do not have to match.");
    }
}
