using System.IO.Compression;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Others;

namespace ZabbixDR.Engine.Configuration.Tar;

/// <summary>Compresses the members of a node's tar stream, and lists them.</summary>
internal static class MemberStore
{
    /// <summary>
    /// Writes the members as one gzip member, without an end mark. Several of them one after the other are a valid
    /// gzip file, and their content is a valid tar stream.
    /// </summary>
    /// <param name="node">The node's name.</param>
    /// <param name="tar">Its tar stream.</param>
    /// <param name="destination">The file for the members.</param>
    /// <param name="keeps">Whether to store a file with this path and content; null for all.</param>
    /// <returns>The members, and a sentence about each device. Devices are left out.</returns>
    /// <exception cref="InvalidDataException">The stream is not what tar writes on a healthy node.</exception>
    /// <exception cref="EndOfStreamException">The stream has no end mark.</exception>
    public static async Task<(IReadOnlyList<ManifestEntry> Entries, IReadOnlyList<string> Devices)> WriteAsync(
        string node,
        Stream tar,
        Stream destination,
        CancellationToken cancellation,
        Func<string, byte[], bool>? keeps = null)
    {
        var (entries, devices) = (new List<ManifestEntry>(), new List<string>());
        var (tree, scanner) = (new ArchiveTree(node), new TarScanner(tar));
        var gzip = new GZipStream(destination, CompressionLevel.Optimal, leaveOpen: true);
        await using (gzip.ConfigureAwait(false))
        {
            while (await scanner.NextAsync(cancellation).ConfigureAwait(false) is { } member)
            {
                if (member.Type is null)
                {
                    devices.Add($"{member.Name[node.Length..]} is a device, and is not in the archive");
                    continue;
                }

                var entry = tree.Add(member);
                var content = member.Content;
                var bytes = keeps is not null && content.Length <= OtherFileChoice.Largest
                    ? await content.ReadWholeAsync(cancellation).ConfigureAwait(false)
                    : null;
                if (bytes is not null && !keeps!(entry.Path, bytes))
                {
                    continue;
                }

                Stream stored = bytes is null ? content : new MemoryStream(bytes);
                await TarMember.WriteAsync(gzip, member.Header, stored, cancellation).ConfigureAwait(false);
                entries.Add(entry.Type == ManifestEntryType.File
                    ? entry with { Sha256 = await content.Sha256Async(cancellation).ConfigureAwait(false) }
                    : entry);
            }
        }

        // tar fills its last record with zeros.
        await tar.CopyToAsync(Stream.Null, cancellation).ConfigureAwait(false);
        return (entries, devices);
    }
}
