using System.Buffers.Binary;
using System.Formats.Tar;
using System.IO.Compression;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.Tar;

namespace ZabbixDR.Engine.Configuration.Scripted;

/// <summary>
/// Reads a plain tar.gz that an administrator's script has made. It is converted in memory to the module's own form, so
/// the same code checks, compares and restores both.
/// </summary>
internal static class ScriptedArchive
{
    private const int Largest = 256 * 1024 * 1024;

    /// <summary>Whether a file is a tar.gz that does not begin with a manifest.</summary>
    public static async Task<bool> IsOneAsync(FileStream file, string path, CancellationToken cancellation)
    {
        var header = new byte[TarScanner.BlockSize];
        file.Position = 0;
        try
        {
            using var gzip = new GZipStream(file, CompressionMode.Decompress, leaveOpen: true);
            await gzip.ReadExactlyAsync(header, cancellation).ConfigureAwait(false);
            return header.AsSpan(257).StartsWith("ustar"u8) && header.AsSpan(0, 100).IndexOf("manifest.json"u8) < 0;
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException)
        {
            return ScriptedName.TimeOf(path) is not null;
        }
    }

    /// <summary>Reads the whole archive.</summary>
    /// <param name="file">The archive.</param>
    /// <param name="node">The node that has it; null for this machine.</param>
    /// <returns>A manifest that describes it, and the tar stream of the entries.</returns>
    /// <exception cref="DrException"><c>ConfigurationArchiveForeign</c>.</exception>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public static async Task<(ConfigurationManifest Manifest, Stream Tar)> ConvertAsync(
        FileStream file, string path, string? node, DrTopology topology, CancellationToken cancellation)
    {
        using var plain = await DecompressAsync(file, path, cancellation).ConfigureAwait(false);
        var files = ScriptedFile.ReadAll(plain);
        if (files.Sum(one => (long)one.Content.Length) > Largest)
        {
            throw ConfigurationArchiveForeign(path, $"it holds more than {ByteSize.ToText(Largest)}");
        }

        var place = node ?? Path.GetFileName(Path.GetDirectoryName(path));
        var parts = files.GroupBy(one => one.Part)
            .Select(part => (Files: part, Owners: ScriptedOwners.Of(part, place, topology))).ToList();
        var (nodes, stored) = (new List<ManifestNode>(), new MemoryStream());
        foreach (var owner in topology.Nodes.Where(one => parts.Exists(part => part.Owners.Contains(one))))
        {
            var own = parts.FindAll(part => part.Owners.Contains(owner));
            var described = await StoreAsync(owner, own.SelectMany(part => part.Files), topology, stored, cancellation)
                .ConfigureAwait(false);
            nodes.Add(described with { IsGuessed = own.Exists(part => part.Owners.Count > 1) });
        }

        if (nodes.Count == 0)
        {
            throw ConfigurationArchiveForeign(path, "it has no paths of the topology's nodes, such as etc/patroni");
        }

        await ArchiveWriter.CompressAsync(stored, new byte[TarScanner.EndSize], cancellation).ConfigureAwait(false);
        stored.Position = 0;
        var time = ScriptedName.TimeOf(path) ?? files.Max(one => one.Entry.ModificationTime);
        var manifest = new ConfigurationManifest(ConfigurationManifest.CurrentFormat, "", topology.Name, time, nodes);
        return (manifest with { IsInferred = true }, new GZipStream(stored, CompressionMode.Decompress));
    }

    // The script's copies of /etc and /usr/lib are only the way to what it backs up.
    private static async Task<ManifestNode> StoreAsync(
        DrTopologyNode node,
        IEnumerable<ScriptedFile> files,
        DrTopology topology,
        Stream stored,
        CancellationToken cancellation)
    {
        var covered = new PathPatterns(ConfigurationPaths.For(node, topology).Select(path => path.Path));
        var kept = files.Where(file => file.Entry.EntryType != TarEntryType.Directory || covered.Include(file.Path))
            .DistinctBy(file => file.Path).ToList();
        using var tar = new MemoryStream();
        using (var writer = new TarWriter(tar, leaveOpen: true))
        {
            kept.ForEach(file => writer.WriteEntry(file.For(node.Name)));
        }

        // The writer ends no empty archive.
        await tar.WriteAsync(new byte[TarScanner.EndSize], cancellation).ConfigureAwait(false);
        tar.Position = 0;
        var (entries, _) = await MemberStore.WriteAsync(node.Name, tar, stored, cancellation).ConfigureAwait(false);
        var asked = PathProbe.TopMost([.. entries.Select(entry => entry.Path)]);
        return new ManifestNode(node.Name, node.Site, node.Roles, Read: true, asked, [], [], entries);
    }

    // GZipStream verifies the CRC at the end, but says nothing if the end is missing. It has the size too (RFC 1952).
    private static async Task<MemoryStream> DecompressAsync(
        FileStream file, string path, CancellationToken cancellation)
    {
        var (plain, buffer) = (new MemoryStream(), new byte[64 * 1024]);
        file.Position = 0;
        using var gzip = new GZipStream(file, CompressionMode.Decompress, leaveOpen: true);
        while (await gzip.ReadAsync(buffer, cancellation).ConfigureAwait(false) is > 0 and var count)
        {
            await plain.WriteAsync(buffer.AsMemory(0, count), cancellation).ConfigureAwait(false);
            if (plain.Length > Largest)
            {
                throw ConfigurationArchiveForeign(path, $"it holds more than {ByteSize.ToText(Largest)}");
            }
        }

        file.Position = Math.Max(0, file.Length - sizeof(uint));
        await file.ReadExactlyAsync(buffer.AsMemory(0, sizeof(uint)), cancellation).ConfigureAwait(false);
        plain.Position = 0;
        return plain.Length > 0 && BinaryPrimitives.ReadUInt32LittleEndian(buffer) == plain.Length
            ? plain
            : throw new InvalidDataException("it is truncated");
    }

    /// <error>The file is not a configuration archive that the module can use.</error>
    private static DrException ConfigurationArchiveForeign(string path, string found) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading {Path.GetFileName(path)}",
        $"Backup-DrConfiguration did not create it, and {found}",
        "Unpack it with tar.");
}
