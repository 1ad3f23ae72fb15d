using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>The configuration files of a node in an archive.</summary>
/// <param name="archives">The archives of the deployment.</param>
/// <param name="archive">The path of the archive.</param>
/// <param name="node">The node in its manifest.</param>
internal sealed class ArchivedSource(ConfigurationArchives archives, string archive, ManifestNode node)
    : IConfigurationSource
{
    public Task<IReadOnlyDictionary<string, ManifestEntry>> ListAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyDictionary<string, ManifestEntry>>(EntryDifference.ByPath(node.ContentEntries()));

    public async Task<IReadOnlyDictionary<string, byte[]>> ReadAsync(
        IReadOnlySet<string> paths, CancellationToken cancellation)
    {
        var names = EntryDifference.ByContent(node.Entries, paths);
        var contents = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        var reader = await ArchiveReader.OpenAsync(archives, archive, cancellation).ConfigureAwait(false);
        await using (reader.ConfigureAwait(false))
        {
            await foreach (var (from, entry, member) in reader.ReadEntriesAsync(cancellation).ConfigureAwait(false))
            {
                // By now, the content before has been compared with its SHA-256.
                if (contents.Count == paths.Count)
                {
                    break;
                }

                if (from.Name == node.Name && names.Contains(entry.Path))
                {
                    var content = await member.Content.ReadWholeAsync(cancellation).ConfigureAwait(false);
                    foreach (var name in names[entry.Path])
                    {
                        contents[name] = content;
                    }
                }
            }
        }

        return contents;
    }
}
