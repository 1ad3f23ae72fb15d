using System.Text;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>The files that a host will have after the restore: those of the archive, and else its own.</summary>
internal sealed class RestoredFiles(ConfigurationArchives archives, ArchivedNode? archived, INode node) : IArchivedFiles
{
    private const int SmallSize = 64 * 1024;
    private const int MostFiles = 512;

    private readonly Dictionary<string, ManifestEntry> _entries = EntryDifference.ByPath(archived?.Files.Entries ?? []);
    private readonly PathTree _tree = new(archived?.Files.Entries ?? []);
    private IReadOnlyDictionary<string, byte[]> _contents = new Dictionary<string, byte[]>();

    /// <summary>The paths of the archive's files and links.</summary>
    public IEnumerable<string> Paths =>
        _entries.Values.Where(entry => entry.Type != ManifestEntryType.Directory).Select(entry => entry.Path);

    /// <summary>Reads a file; null if there will be none.</summary>
    /// <exception cref="DrException">Those of <see cref="ArchiveReader"/> and <see cref="NodeFiles"/>.</exception>
    public async Task<string?> ReadAsync(string path, CancellationToken cancellation)
    {
        path = Resolve(path);
        if (_entries.GetValueOrDefault(path)?.Type != ManifestEntryType.File || IsKept(path))
        {
            var own = await NodeFiles.ReadTextAsync(node, path, cancellation).ConfigureAwait(false);
            return own is null ? null : Edited(path, Encoding.UTF8.GetBytes(own));
        }

        // Each reading unpacks the archive from its start, so one reading takes the small files along.
        var contents = _contents;
        if (!contents.ContainsKey(path))
        {
            var small = _entries.Values.Where(entry => entry is { Type: ManifestEntryType.File, Size: <= SmallSize });
            HashSet<string> paths = [path, .. small.Select(entry => entry.Path).Take(MostFiles)];
            var source = new ArchivedSource(archives, archived!.Archive.Path, archived.Files);
            _contents = contents = await source.ReadAsync(paths, cancellation).ConfigureAwait(false);
        }

        return Edited(path, contents[path]);
    }

    /// <summary>The names of the files in a folder; null if the path is not a folder.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public async Task<IReadOnlyList<string>?> ListAsync(string folder, CancellationToken cancellation)
    {
        folder = Resolve(folder);
        var names = Paths.Where(path => AsOwner.FolderOf(path) == folder).Select(path => UnixPath.Name(path));
        var isFolder = names.Any() || _entries.GetValueOrDefault(folder)?.Type == ManifestEntryType.Directory
            || await NodeFiles.StatAsync(node, folder, cancellation).ConfigureAwait(false)
                is { Kind: NodeFileKind.Directory };
        return isFolder ? [.. names] : null;
    }

    /// <summary>Whether the host's own file stays at a path: one that was kept, or the target of its link.</summary>
    public bool IsKept(string path) =>
        archived?.Kept.Concat(archived.Move.InPlace).Any(kept => kept == path || Resolve(kept) == path) is true;

    public string Resolve(string path) => _tree.Resolve(path);

    private string Edited(string path, byte[] content) => Encoding.UTF8.GetString(
        archived?.Move.Edits.Any(edit => edit.Path == path) is true
            ? archived.Move.Change.Apply(path, content)
            : content);
}
