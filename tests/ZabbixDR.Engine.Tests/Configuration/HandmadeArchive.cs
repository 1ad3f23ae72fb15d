using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Tests.Configuration;

/// <summary>
/// An archive of one node that a test writes member by member. So it can be one that no backup writes. Its manifest
/// fits, unless a test changes it.
/// </summary>
internal sealed class HandmadeArchive
{
    private static readonly DateTimeOffset s_time = new(2026, 3, 14, 2, 40, 0, TimeSpan.Zero);
    private readonly List<(UstarTarEntry Member, byte[] Content)> _members = [];

    /// <summary>Changes the manifest's description of the members.</summary>
    public Func<ManifestEntry, ManifestEntry> Describe { get; init; } = entry => entry;

    /// <summary>The node of the manifest.</summary>
    public string Node { get; init; } = "n";

    /// <summary>Adds a member.</summary>
    public HandmadeArchive With(TarEntryType type, string name, string content = "", string link = "")
    {
        var member = new UstarTarEntry(type, name)
        {
            Mode = (UnixFileMode)0x1A4,
            ModificationTime = s_time,
            UserName = "root",
            GroupName = "root",
        };
        if (type is TarEntryType.SymbolicLink or TarEntryType.HardLink)
        {
            member.LinkName = link;
        }

        _members.Add((member, Encoding.UTF8.GetBytes(content)));
        return this;
    }

    /// <summary>The archive before its compression.</summary>
    public byte[] Tar()
    {
        var tar = new MemoryStream();
        using (var writer = new TarWriter(tar, TarEntryFormat.Ustar, leaveOpen: true))
        {
            var manifest = new ConfigurationManifest(
                ConfigurationManifest.CurrentFormat,
                "1.0",
                "prod",
                s_time,
                [new ManifestNode(Node, "A", [], true, [], [], [], [.. _members.Select(Entry).Select(Describe)])]);
            writer.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, ConfigurationManifest.EntryName)
            {
                DataStream = new MemoryStream(ManifestJson.Write(manifest)),
            });
            foreach (var (member, content) in _members)
            {
                if (member.EntryType == TarEntryType.RegularFile)
                {
                    member.DataStream = new MemoryStream(content);
                }

                writer.WriteEntry(member);
            }
        }

        return tar.ToArray();
    }

    /// <summary>Reads it to its end.</summary>
    /// <exception cref="DrException">It is refused.</exception>
    public static async Task<int> ReadAsync(byte[] tar)
    {
        var stream = new GZipStream(new MemoryStream(Compress(tar)), CompressionMode.Decompress);
        await using var reader = await ArchiveReader.OpenAsync(stream, "archive", CancellationToken.None);
        var count = 0;
        await foreach (var _ in reader.ReadEntriesAsync(CancellationToken.None))
        {
            count++;
        }

        return count;
    }

    public static byte[] Compress(byte[] tar)
    {
        var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest, leaveOpen: true))
        {
            gzip.Write(tar);
        }

        return compressed.ToArray();
    }

    private static ManifestEntry Entry((UstarTarEntry Member, byte[] Content) one)
    {
        var (member, content) = one;
        var type = member.EntryType switch
        {
            TarEntryType.RegularFile => ManifestEntryType.File,
            TarEntryType.Directory => ManifestEntryType.Directory,
            TarEntryType.SymbolicLink => ManifestEntryType.SymbolicLink,
            TarEntryType.HardLink => ManifestEntryType.HardLink,
            _ => ManifestEntryType.Special,
        };
        return new ManifestEntry(
            "/" + string.Join('/', member.Name.TrimEnd('/').Split('/').Skip(1)),
            type,
            content.Length,
            "0644",
            "root",
            "root",
            0,
            0,
            s_time,
            type == ManifestEntryType.File ? Convert.ToHexString(SHA256.HashData(content)).ToLowerInvariant() : null,
            type switch
            {
                ManifestEntryType.SymbolicLink => member.LinkName,
                ManifestEntryType.HardLink => "/" + string.Join('/', member.LinkName.Split('/').Skip(1)),
                _ => null,
            });
    }
}
