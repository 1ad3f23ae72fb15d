using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using ZabbixDR.Engine.Configuration.Tar;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Configuration.Archive;

/// <summary>
/// Writes one archive from the spools of all nodes. These are compressed already, and a gzip file may consist of
/// several parts.
/// </summary>
internal static class ArchiveWriter
{
    private const int BufferSize = 128 * 1024;

    /// <summary>Writes the archive with the manifest first, syncs it, and returns its SHA-256.</summary>
    /// <param name="file">The archive file, not committed yet.</param>
    /// <param name="spools">The files of the nodes.</param>
    /// <param name="key">The key that seals the archive; null for none.</param>
    /// <exception cref="IOException">The disk is full or fails.</exception>
    public static async Task<string> WriteAsync(
        DurableFile file,
        ConfigurationManifest manifest,
        IReadOnlyList<NodeSpool> spools,
        Secret? key,
        CancellationToken cancellation)
    {
        Task WritePartsAsync(Stream destination) => WriteAsync(destination, manifest, spools, cancellation);
        var stream = new FileStream(file.Handle, FileAccess.ReadWrite, BufferSize);
        await using (stream.ConfigureAwait(false))
        {
            await (key is null
                ? WritePartsAsync(stream)
                : ArchiveSeal.WriteAsync(stream, key, WritePartsAsync, cancellation)).ConfigureAwait(false);

            // Reading it back also proves that it can be read. The commit closes the handle that this stream shares.
            stream.Position = 0;
            var hash = await SHA256.HashDataAsync(stream, cancellation).ConfigureAwait(false);
            file.Commit();
            return Convert.ToHexStringLower(hash);
        }
    }

    private static async Task WriteAsync(
        Stream destination,
        ConfigurationManifest manifest,
        IReadOnlyList<NodeSpool> spools,
        CancellationToken cancellation)
    {
        await CompressAsync(destination, ManifestMember(manifest), cancellation).ConfigureAwait(false);
        foreach (var spool in spools)
        {
            spool.Stream.Position = 0;
            await spool.Stream.CopyToAsync(destination, BufferSize, cancellation).ConfigureAwait(false);
        }

        await CompressAsync(destination, new byte[TarScanner.EndSize], cancellation).ConfigureAwait(false);
    }

    /// <summary>Appends one part to a gzip file.</summary>
    public static async Task CompressAsync(
        Stream destination, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        var gzip = new GZipStream(destination, CompressionLevel.Optimal, leaveOpen: true);
        await using (gzip.ConfigureAwait(false))
        {
            await gzip.WriteAsync(content, cancellation).ConfigureAwait(false);
        }
    }

    private static ReadOnlyMemory<byte> ManifestMember(ConfigurationManifest manifest)
    {
        var json = ManifestJson.Write(manifest);
        if (ManifestJson.FindExcess(json) is { } excess)
        {
            throw ManifestTooLarge(excess);
        }

        var member = new MemoryStream();
        using (var tar = new TarWriter(member, TarEntryFormat.Ustar, leaveOpen: true))
        {
            tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, ConfigurationManifest.EntryName)
            {
                DataStream = new MemoryStream(json),
                Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
                ModificationTime = manifest.CreatedAt,
            });
        }

        return member.GetBuffer().AsMemory(0, (int)member.Length - TarScanner.EndSize);
    }

    /// <error>A configuration archive would have so many files that it could not be read.</error>
    private static DrException ManifestTooLarge(string excess) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Writing the configuration archive",
        excess,
        "Leave out folders with very many files, with configuration.exclude in the topology.");
}
