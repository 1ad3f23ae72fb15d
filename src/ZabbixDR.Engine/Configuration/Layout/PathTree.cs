using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration.Layout;

/// <summary>
/// Known files, folders and links, in which a path is resolved as the kernel does it (path_resolution(7)). A component
/// that is not known counts as a folder. Of two entries with one path, the later one counts.
/// </summary>
internal sealed class PathTree
{
    private const int MostLinks = 40;

    private readonly Dictionary<string, ManifestEntry> _entries = new(StringComparer.Ordinal);

    public PathTree(IEnumerable<ManifestEntry> entries) => Add(entries);

    public IEnumerable<ManifestEntry> Entries => _entries.Values;

    /// <summary>The entry at a path that has no link in its folders; null if none is known.</summary>
    public ManifestEntry? this[string path] => _entries.GetValueOrDefault(path);

    public void Add(IEnumerable<ManifestEntry> entries)
    {
        foreach (var entry in entries)
        {
            _entries[entry.Path] = entry;
        }
    }

    /// <summary>The path without links. One that is relative, or whose links form a loop, stays as it is.</summary>
    public string Resolve(string path) => (path.StartsWith('/') ? Walk(path).Real : null) ?? path;

    /// <summary>The path without links in its folders. Its last component may still be a link.</summary>
    public string PlaceOf(string path) => $"{Resolve(AsOwner.FolderOf(path)).TrimEnd('/')}/{UnixPath.Name(path)}";

    /// <summary>The known entries that a resolution passes, and its result; null if the links form a loop.</summary>
    public (IReadOnlyList<ManifestEntry> Passed, string? Real) Walk(string path)
    {
        var (passed, at, links) = (new List<ManifestEntry>(), "", 0);
        var rest = new Stack<string>();
        Push(path);
        while (links <= MostLinks && rest.TryPop(out var part))
        {
            var next = part == ".." ? AsOwner.FolderOf(at).TrimEnd('/') : $"{at}/{part}";
            var entry = this[next];
            passed.AddRange(entry is null ? [] : [entry]);
            if (entry is { Type: ManifestEntryType.SymbolicLink, Target: { } target })
            {
                Push(target);
                next = target.StartsWith('/') ? "" : at;
                links++;
            }

            at = next;
        }

        return (passed, links > MostLinks ? null : $"/{at.TrimStart('/')}");

        void Push(string more) =>
            more.Split('/').Where(part => part is not ("" or ".")).Reverse().ToList().ForEach(rest.Push);
    }
}
