using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.References;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>Decides which links and folders of the old host a rebuild makes, given what the new host has.</summary>
/// <param name="Archived">What the archive has of the node.</param>
/// <param name="Live">What the host has at the paths of the layout, above them, and behind its links.</param>
/// <param name="Fixed">The paths that must not be moved aside.</param>
/// <param name="Mounts">The host's mount points.</param>
internal sealed record LayoutToRestore(
    ManifestNode? Archived, PathTree Live, IReadOnlyList<string> Fixed, IReadOnlyList<MountPoint> Mounts)
{
    public static LayoutToRestore None { get; } = new(null, new PathTree([]), [], []);

    /// <summary>
    /// Whether a service still works on the host. Its data may have moved since the archive, so only what is missing is
    /// made then.
    /// </summary>
    public bool IsInUse { get; init; }

    /// <summary>The links and folders to make, or to give their old attributes.</summary>
    public IEnumerable<ManifestEntry> Restored => Different.Where(entry => MayRestore(entry) && CanWrite(entry));

    /// <summary>Those that differ and stay so.</summary>
    public IEnumerable<ManifestEntry> Left => Different.Except(Restored);

    /// <summary>The archived links as they will be in force.</summary>
    public PathTree Links => new((Archived?.Entries ?? []).Where(entry => entry.Target is not null).Except(Left));

    /// <summary>The layout that the host should have once its data is back.</summary>
    public IReadOnlyList<LayoutEntry> Expected =>
        [.. (Archived?.LayoutEntries() ?? []).Select(LayoutEntry.Of), .. Archived?.Layout?.DataLinks ?? []];

    /// <summary>The links that lead to settings, and in whose place the host has a folder with backups.</summary>
    public IEnumerable<string> Blocked =>
        from link in Left
        where WithBackups.Contains(link.Path) && Live[link.Path]!.Target is null
        let behind = new PathTree(Archived!.Entries).Resolve(link.Path)
        where Archived!.Layout!.Settings.Any(path => UnixPath.IsIn(path, behind))
        select SafeText.Of(
            $"the link {link.Path} to {link.Target} (move the backups in that folder, and make the link)");

    private IReadOnlyList<string> WithBackups { get; init; } = [];

    private IEnumerable<ManifestEntry> Different => (Archived?.LayoutEntries() ?? []).Where(
        entry => LayoutEntry.Of(entry).DifferenceTo(Live[entry.Path]) is not null);

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<LayoutToRestore> ReadAsync(
        INode node, ManifestNode? archived, IEnumerable<string> repositories, CancellationToken cancellation)
    {
        if (archived?.LayoutEntries().ToList() is not [_, ..] layout)
        {
            return None with { Archived = archived };
        }

        var paths = layout.SelectMany(entry => UnixPath.Ancestors(entry.Path).Append(entry.Path));
        var live = await LiveConfiguration.StatAsync(node, paths, cancellation).ConfigureAwait(false);
        var mounts = await MountPoint.ReadAsync(node, cancellation).ConfigureAwait(false);
        var occupied = layout.Where(entry => entry.Target is not null && live.ContainsKey(entry.Path))
            .Where(link => live[link.Path].Target != link.Target).Select(link => link.Path).ToList();
        var behind = occupied.Select(new PathTree(layout).Resolve);
        var targets = await LiveConfiguration.StatAsync(node, behind, cancellation).ConfigureAwait(false);

        // The system uses its own folders, such as /var/log, and a home directory may have the key of our login.
        var immovable = occupied.FindAll(path => mounts.Any(mount => UnixPath.IsIn(mount.Path, path)));
        foreach (var path in occupied.Where(path => !NodeReferences.Permits(path) || AsOwner.FolderOf(path) == "/home"))
        {
            var isEmpty = live[path].Type == ManifestEntryType.Directory
                && await NodeFiles.ListAsync(node, path, cancellation).ConfigureAwait(false) is [];
            immovable.AddRange(isEmpty ? [] : [path]);
        }

        var tree = new PathTree([.. targets.Values, .. live.Values]);
        var withBackups = new List<string>();
        foreach (var repository in repositories)
        {
            var passed = tree.Walk(repository).Passed.Select(entry => entry.Path).Intersect(occupied).Except(immovable)
                .ToList();
            var list = new ObservingCommand("ls", "--", $"{repository}/") { User = "root", AcceptedExitCodes = [0, 2] };
            if (passed.Count > 0 && await node.RunAsync(list, cancellation).ConfigureAwait(false) is { Output: not "" })
            {
                withBackups.AddRange(passed);
            }
        }

        return new(archived, tree, [.. immovable, .. withBackups], mounts) { WithBackups = withBackups };
    }

    /// <summary>Whether an account only owned folders on the way to others, and the host has these already.</summary>
    public bool WorksWithout(HostNeed account)
    {
        var entries = Archived?.Entries ?? [];
        var owned = entries.Where(account.Owns).ToList();
        return owned.Count > 0 && owned.TrueForAll(folder => Live[folder.Path] is not null
            && entries.Any(entry => AsOwner.FolderOf(entry.Path) == folder.Path));
    }

    /// <summary>The folders among some entries that the host lacks.</summary>
    public IReadOnlyList<string> Missing(IEnumerable<ManifestEntry> entries) =>
        [.. entries.Where(entry => entry.Target is null && Live[entry.Path] is null).Select(entry => entry.Path)];

    // A link in the place of a folder is the operator's choice, for example of a larger disk. And a link that would
    // lead nowhere must not replace programs that were installed in another way.
    private bool MayRestore(ManifestEntry entry) => Live[entry.Path] switch
    {
        null => true,
        _ when IsInUse => false,
        var now when entry.Target is null => now.Type == ManifestEntryType.Directory,
        _ => !Fixed.Contains(entry.Path) && WouldResolve(entry),
    };

    private bool WouldResolve(ManifestEntry link)
    {
        var entries = Archived!.Entries;
        var future = new PathTree([.. entries, .. Live.Entries, .. entries.Where(entry => entry.Target is not null)]);
        return future.Walk(link.Path).Real is { } real && future[real] is not null;
    }

    // as-owner.sh works as the first account on the way that is not root, and nowhere below a shared folder. Root can
    // still rename a new entry into the first such folder.
    private bool CanWrite(ManifestEntry entry)
    {
        var isForAttributes = entry.Target is null && Live[entry.Path] is not null;
        var above = UnixPath.Ancestors(entry.Path).Select(path => Live[path]).OfType<ManifestEntry>()
            .Where(folder => folder.Target is null).ToList();
        return above.Find(folder => folder.Owner != "root" || folder.IsShared()) switch
        {
            null => true,
            var first when first == above[^1] && !isForAttributes && Mounts.All(one => one.Path != first.Path) => true,
            { Owner: "root" } => false,
            { Owner: var account } => above[^1].Owner == account
                && (!isForAttributes || (entry.Owner == account && Live[entry.Path]!.Owner == account)),
        };
    }
}
