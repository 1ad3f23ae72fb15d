using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>The files that a host will have after the restore: those of the archive, and else its own.</summary>
internal sealed class RestoredFiles(ConfigurationArchives archives, ArchivedNode? archived, INode node) : IArchivedFiles
{
    private const int SmallSize = 64 * 1024;
    private const long MostBytes = 32 * 1024 * 1024;

    private readonly Dictionary<string, ManifestEntry> _entries = EntryDifference.ByPath(archived?.Files.Entries ?? []);
    private readonly PathTree _tree = new(archived?.Files.Entries ?? []);
    private Dictionary<string, byte[]>? _small;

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

        var archive = archived!.Archive.Path;
        _small ??= await SharedReads.ReadAsync(
            (typeof(RestoredFiles), archived.Archive), stop => ReadSmallAsync(archive, stop), cancellation)
            .ConfigureAwait(false);
        if (_small.TryGetValue(_entries[path].Sha256 ?? "", out var content))
        {
            return Edited(path, content);
        }

        var source = new ArchivedSource(archives, archive, archived.Files);
        var contents = await source.ReadAsync(new HashSet<string> { path }, cancellation).ConfigureAwait(false);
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

    // Each reading unpacks the archive from its start, so one reading takes the small files of all nodes, by SHA-256.
    private async Task<Dictionary<string, byte[]>> ReadSmallAsync(string archive, CancellationToken cancellation)
    {
        var (contents, room) = (new Dictionary<string, byte[]>(StringComparer.Ordinal), MostBytes);
        var reader = await ArchiveReader.OpenAsync(archives, archive, cancellation).ConfigureAwait(false);
        await using var closing = reader.ConfigureAwait(false);
        await foreach (var (_, entry, member) in reader.ReadEntriesAsync(cancellation).ConfigureAwait(false))
        {
            if (entry is { Type: ManifestEntryType.File, Size: <= SmallSize, Sha256: { } hash }
                && entry.Size <= room && !contents.ContainsKey(hash))
            {
                contents[hash] = await member.Content.ReadWholeAsync(cancellation).ConfigureAwait(false);
                room -= entry.Size;
            }
        }

        return contents;
    }

    private string Edited(string path, byte[] content) => Encoding.UTF8.GetString(
        archived?.Move.Edits.Any(edit => edit.Path == path) is true
            ? archived.Move.Change.Apply(path, content)
            : content);
}
