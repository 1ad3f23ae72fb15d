using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>Files that are put into one existing folder. A missing folder comes with all that is in it.</summary>
/// <param name="Folder">The folder.</param>
/// <param name="Base">
/// The folder that contains the work folder, and whose owner does the work. If the folder belongs to another account
/// than root, it is the one above: only root can write files there that do not belong to that account.
/// </param>
/// <param name="Paths">The paths from the archive, each folder before its content.</param>
internal sealed record FolderToRestore(string Folder, string Base, IReadOnlyList<string> Paths)
{
    /// <summary>The paths that get a new entry in the folder itself.</summary>
    public IEnumerable<string> Entries => Paths.Where(path => AsOwner.FolderOf(path) == Folder);

    /// <summary>The work folder of a run.</summary>
    public string Work(string run)
    {
        var work = $"{Base.TrimEnd('/')}/{WorkFolder.NameOf(run)}";
        return Base == Folder ? work : $"{work}-{Folder[(Folder.LastIndexOf('/') + 1)..]}";
    }

    /// <summary>
    /// Sorts paths into folders. The deepest folder is first: a folder that gets another owner changes it after its
    /// files.
    /// </summary>
    /// <param name="paths">The paths to restore.</param>
    /// <param name="archived">What the archive has of the node.</param>
    /// <param name="live">What the node has.</param>
    /// <param name="isCovered">Whether a backup covers a path. What is above such paths is never changed.</param>
    public static IReadOnlyList<FolderToRestore> Sort(
        IEnumerable<string> paths,
        IReadOnlyDictionary<string, ManifestEntry> archived,
        IReadOnlyDictionary<string, ManifestEntry> live,
        Func<string, bool> isCovered)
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

            var place = (folder, BaseOf(folder, IsFolder(path, archived) && IsFolder(path, live), live));
            folders.TryAdd(place, new SortedSet<string>(StringComparer.Ordinal));
            folders[place].UnionWith(together.Where(archived.ContainsKey));
        }

        return
        [
            .. from folder in folders
               orderby folder.Key.Folder.Count(letter => letter == '/') descending, folder.Key
               select new FolderToRestore(folder.Key.Folder, folder.Key.Base, [.. folder.Value]),
        ];
    }

    // Root must not change the attributes of a folder that another account could exchange for a link meanwhile.
    private static string BaseOf(string folder, bool isForAttributes, IReadOnlyDictionary<string, ManifestEntry> live)
    {
        static bool IsRoots(ManifestEntry? entry) => entry is null or { Owner: "root" };
        // semodule replaces the whole store when it builds a policy.
        if (SelinuxStore.Contains(folder) && !isForAttributes)
        {
            return SelinuxStore.Root;
        }

        var above = AsOwner.FolderOf(folder);
        return isForAttributes || IsRoots(live.GetValueOrDefault(folder)) || !IsRoots(live.GetValueOrDefault(above))
            ? folder
            : above;
    }

    private static bool IsFolder(string path, IReadOnlyDictionary<string, ManifestEntry> entries) =>
        entries.GetValueOrDefault(path)?.Type == ManifestEntryType.Directory;
}
