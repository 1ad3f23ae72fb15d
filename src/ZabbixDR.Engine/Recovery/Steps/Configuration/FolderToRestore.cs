using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>Files that are put into one existing folder. A missing folder comes with all that is in it.</summary>
/// <param name="Base">
/// The folder that contains the work folder, and whose owner does the work. If the folder belongs to another account
/// than root, it is the one above: only root can write files there that do not belong to that account.
/// </param>
/// <param name="Paths">The paths from the archive, each folder before its content.</param>
internal sealed record FolderToRestore(string Folder, string Base, IReadOnlyList<string> Paths)
{
    /// <summary>The most paths that a plan names. The journal has the plan, and is copied to the nodes.</summary>
    public const int MostNamed = 2000;

    /// <summary>
    /// If there are too many paths to name: their positions in the manifest, as pairs of start and count. Else null.
    /// </summary>
    public IReadOnlyList<int>? Ranges { get; init; }

    /// <summary>The paths that get a new entry in the folder itself.</summary>
    public IEnumerable<string> Entries => Paths.Where(path => AsOwner.FolderOf(path) == Folder);

    /// <summary>All paths, also those that are not named.</summary>
    public IEnumerable<string> PathsIn(IReadOnlyList<ManifestEntry> manifest) =>
        Ranges?.Chunk(2).SelectMany(range => manifest.Skip(range[0]).Take(range[1])).Select(one => one.Path) ?? Paths;

    /// <summary>The same for a plan. Of very many paths, it names only the topmost ones.</summary>
    public FolderToRestore Abridged(IReadOnlyList<ManifestEntry> manifest)
    {
        if (Paths.Count <= MostNamed)
        {
            return this;
        }

        var (paths, ranges) = (Paths.ToHashSet(StringComparer.Ordinal), new List<int>());
        foreach (var index in Enumerable.Range(0, manifest.Count).Where(index => paths.Contains(manifest[index].Path)))
        {
            ranges.AddRange(ranges is [.., var start, var count] && start + count == index ? [] : [index, 0]);
            ranges[^1]++;
        }

        return this with { Paths = [.. Paths.OrderBy(Depth).Take(MostNamed)], Ranges = ranges };
    }

    /// <summary>The work folder of a run.</summary>
    public string Work(string run)
    {
        var work = $"{Base.TrimEnd('/')}/{WorkFolder.NameOf(run)}";
        return Base == Folder ? work : $"{work}-{Folder[(Folder.LastIndexOf('/') + 1)..]}";
    }

    /// <summary>Its base, the folder and the work folder of a run, as the scripts take them.</summary>
    public string[] Arguments(string run) => [Base, Folder, Work(run)];

    /// <summary>Divides folders among as few commands as their arguments allow, in the same order.</summary>
    public static List<FolderToRestore[]> InBatches(IEnumerable<FolderToRestore> folders, string run)
    {
        var left = new Queue<FolderToRestore>(folders);
        var batches = PathBatches.Of([.. left.Select(folder => string.Join(' ', folder.Arguments(run)))]);
        return [.. batches.Select(batch => Array.ConvertAll(batch, _ => left.Dequeue()))];
    }

    /// <summary>
    /// Sorts paths into folders. The deepest folder is first: a folder that gets another owner changes it after its
    /// files.
    /// </summary>
    /// <param name="paths">The paths to restore.</param>
    /// <param name="archived">What the archive has of the node.</param>
    /// <param name="live">What the node has.</param>
    /// <param name="isCovered">Whether a backup covers a path. What is above such paths is never changed.</param>
    /// <param name="mounts">The mount points. Nothing can be renamed into one from above.</param>
    public static IReadOnlyList<FolderToRestore> Sort(
        IEnumerable<string> paths,
        IReadOnlyDictionary<string, ManifestEntry> archived,
        IReadOnlyDictionary<string, ManifestEntry> live,
        Func<string, bool> isCovered,
        IReadOnlyList<MountPoint>? mounts = null)
    {
        var folders = new Dictionary<(string Folder, string Base), SortedSet<string>>();
        foreach (var path in paths)
        {
            List<string> together = [path];
            var folder = AsOwner.FolderOf(path);
            while (isCovered(folder) && live.GetValueOrDefault(folder)?.Type != ManifestEntryType.Directory)
            {
                together.Add(folder);
                folder = AsOwner.FolderOf(folder);
            }

            var isForAttributes = IsFolder(path, archived) && IsFolder(path, live);
            var isMount = mounts?.Any(mount => mount.Path == folder) is true;
            var place = (folder, isMount ? folder : BaseOf(folder, isForAttributes, live));
            folders.TryAdd(place, new SortedSet<string>(StringComparer.Ordinal));
            folders[place].UnionWith(together.Where(archived.ContainsKey));
        }

        return
        [
            .. from folder in folders
               orderby Depth(folder.Key.Folder) descending, folder.Key
               select new FolderToRestore(folder.Key.Folder, folder.Key.Base, [.. folder.Value]),
        ];
    }

    /// <summary>Sorts files that exist on a node into their folders.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<FolderToRestore>> ForFilesAsync(
        INode node, IReadOnlyList<string> paths, CancellationToken cancellation)
    {
        var live = await LiveConfiguration.StatAsync(node, paths.SelectMany(UnixPath.Ancestors), cancellation)
            .ConfigureAwait(false);
        var mounts = await MountPoint.ReadAsync(node, cancellation).ConfigureAwait(false);
        return
        [
            .. from files in paths.GroupBy(AsOwner.FolderOf)
               let isMount = mounts.Any(mount => mount.Path == files.Key)
               select new FolderToRestore(files.Key, isMount ? files.Key : BaseOf(files.Key, false, live), [.. files]),
        ];
    }

    // Root must not change the attributes of a folder that another account could exchange for a link meanwhile.
    private static string BaseOf(string folder, bool isForAttributes, IReadOnlyDictionary<string, ManifestEntry> live)
    {
        static bool IsRoots(ManifestEntry? entry) => entry is null || (entry.Owner == "root" && !entry.IsShared());
        // semodule replaces the whole store when it builds a policy.
        if (SelinuxStore.Contains(folder) && !isForAttributes)
        {
            return SelinuxStore.Root;
        }

        var above = AsOwner.FolderOf(folder);
        var isAboveRoots = IsRoots(live.GetValueOrDefault(above))
            && UnixPath.Ancestors(above).All(path => live.GetValueOrDefault(path) is null or { Owner: "root" });
        return isForAttributes || IsRoots(live.GetValueOrDefault(folder)) || !isAboveRoots ? folder : above;
    }

    private static int Depth(string path) => path.TrimEnd('/').Count(letter => letter == '/');

    private static bool IsFolder(string path, IReadOnlyDictionary<string, ManifestEntry> entries) =>
        entries.GetValueOrDefault(path)?.Type == ManifestEntryType.Directory;
}
