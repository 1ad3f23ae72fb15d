using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Tar;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>
/// The files of a node from an archive: one tar stream for each folder, in nameless files beside the archive.
/// </summary>
internal sealed class FolderStreams : IAsyncDisposable
{
    private readonly List<FileStream> _streams = [];

    /// <summary>The streams, in the order of the folders.</summary>
    public IReadOnlyList<FileStream> Streams => _streams;

    /// <summary>Reads the whole archive, so that every file has been compared with the manifest.</summary>
    /// <param name="archive">The open archive.</param>
    /// <param name="directory">The directory whose file system holds the streams.</param>
    /// <param name="folders">The folders with the paths to read.</param>
    /// <exception cref="DrException">
    /// Those of <see cref="ArchiveReader"/> and <see cref="FileErrors"/>.
    /// </exception>
    public static async Task<FolderStreams> ReadAsync(
        ArchiveReader archive,
        string directory,
        string node,
        IReadOnlyList<FolderToRestore> folders,
        CancellationToken cancellation)
    {
        var sorted = new FolderStreams();
        try
        {
            sorted._streams.AddRange(folders.Select(_ => NamelessFile.Create(directory)));
            await sorted.SortAsync(archive, node, folders, cancellation).ConfigureAwait(false);
            return sorted;
        }
        catch (Exception error)
        {
            await sorted.DisposeAsync().ConfigureAwait(false);
            if (FileErrors.Knows(error))
            {
                throw FileErrors.From($"Reading the files of {node} from the archive", directory, error);
            }

            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var stream in _streams)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task SortAsync(
        ArchiveReader archive, string node, IReadOnlyList<FolderToRestore> folders, CancellationToken cancellation)
    {
        var entries = archive.Manifest.Nodes.First(one => one.Name == node).AllEntries();
        var places = folders.Zip(_streams)
            .SelectMany(pair => pair.First.PathsIn(entries).Select(path => (path, Stream: pair.Second)))
            .ToDictionary(place => place.path, place => place.Stream, StringComparer.Ordinal);
        var names = EntryDifference.ByContent(entries, places.Keys.ToHashSet(StringComparer.Ordinal));
        await foreach (var (from, entry, member) in archive.ReadEntriesAsync(cancellation).ConfigureAwait(false))
        {
            if (from.Name != node || !names.Contains(entry.Path))
            {
                continue;
            }

            var wanted = names[entry.Path].ToList();
            var content = wanted.Count == 1
                ? member.Content
                : await KeepAsync(member.Content, cancellation).ConfigureAwait(false);
            foreach (var path in wanted)
            {
                // A hard link becomes a file of its own: its other name may belong to another folder.
                var header = path == entry.Path ? member.Header : TarHeader.Rename(member.Header.Span, node + path);
                await TarMember.WriteAsync(places[path], header, content, cancellation).ConfigureAwait(false);
                if (wanted.Count > 1)
                {
                    content.Position = 0;
                }
            }
        }

        foreach (var stream in _streams)
        {
            await stream.WriteAsync(new byte[TarScanner.EndSize], cancellation).ConfigureAwait(false);
        }
    }

    // The archive can be read only once.
    private static async Task<Stream> KeepAsync(Stream content, CancellationToken cancellation)
    {
        var kept = new MemoryStream();
        await content.CopyToAsync(kept, cancellation).ConfigureAwait(false);
        kept.Position = 0;
        return kept;
    }
}
