using System.Formats.Tar;
using System.Text;
using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Tests.Configuration.Archive;

public sealed class ManifestLimitTests
{
    [Fact]
    public async Task A_manifest_beyond_the_limit_is_refused_with_its_size_and_the_limit()
    {
        var error = await RefusalAsync(new byte[ManifestJson.Largest + (1 << 20)]);

        Assert.Contains("its manifest has 65 MiB, and the limit is 64 MiB", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{}", 600_000)]
    [InlineData("null", 5_100_000)]
    public async Task A_small_manifest_of_too_many_entries_is_refused_before_they_fill_the_memory(string one, int count)
    {
        var json = $$"""{"nodes":[{"entries":[{{string.Join(',', Enumerable.Repeat(one, count))}}]}]}""";

        var error = await RefusalAsync(Encoding.UTF8.GetBytes(json));

        Assert.Contains("its manifest has more entries", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_manifest_of_130000_files_is_read()
    {
        var file = new ManifestEntry(
            "/usr/share/zabbix/ui/modules/example/assets/js/class.widget.js", ManifestEntryType.File, 12_345, "0644",
            "root", "root", 0, 0, DateTimeOffset.UnixEpoch, new string('0', 64), null);
        var node = new ManifestNode("n", "A", [], true, [], [], [], [.. Enumerable.Repeat(file, 130_000)]);
        var json = ManifestJson.Write(new(ConfigurationManifest.CurrentFormat, "1.0", "prod", default, [node]));

        var manifest = await ManifestJson.ReadAsync(new MemoryStream(json), CancellationToken.None);

        Assert.Equal(130_000, manifest.Nodes[0].Entries.Count);
    }

    private static Task<DrException> RefusalAsync(byte[] manifest)
    {
        var tar = new MemoryStream();
        using (var writer = new TarWriter(tar, TarEntryFormat.Ustar, leaveOpen: true))
        {
            writer.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, ConfigurationManifest.EntryName)
            {
                DataStream = new MemoryStream(manifest),
            });
        }

        return Assert.ThrowsAsync<DrException>(() => HandmadeArchive.ReadAsync(tar.ToArray()));
    }
}
