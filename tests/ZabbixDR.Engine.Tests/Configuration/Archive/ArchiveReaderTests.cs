using System.Formats.Tar;
using FsCheck;
using FsCheck.Fluent;
using FsCheck.Xunit;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Tar;

namespace ZabbixDR.Engine.Tests.Configuration.Archive;

/// <summary>An archive from elsewhere can do no harm.</summary>
public sealed class ArchiveReaderTests
{
    private static readonly byte[] s_good = Good().Tar();

    [Fact]
    public async Task A_good_one_is_read() => Assert.Equal(5, await HandmadeArchive.ReadAsync(s_good));

    [Theory]
    [InlineData("n/../../etc/cron.d/x", "points outside the folder n/")]
    [InlineData("/etc/cron.d/x", "points outside the folder n/")]
    [InlineData("etc/cron.d/x", "points outside the folder n/")]
    [InlineData("n/etc//x", "points outside the folder n/")]
    [InlineData("n/./x", "points outside the folder n/")]
    [InlineData("n/..", "points outside the folder n/")]
    [InlineData("nn/x", "points outside the folder n/")]
    public Task A_name_that_leads_out_of_the_node_s_folder_is_refused(string name, string reason) =>
        AssertRefusedAsync(new HandmadeArchive().With(TarEntryType.RegularFile, name, "x"), reason);

    [Fact]
    public Task Nothing_is_written_through_a_link() => AssertRefusedAsync(
        new HandmadeArchive().With(TarEntryType.SymbolicLink, "n/etc/x", link: "/etc/cron.d")
            .With(TarEntryType.RegularFile, "n/etc/x/job", "* * * * * root evil"),
        "/etc/x/job is below /etc/x, which is a SymbolicLink");

    [Theory]
    [InlineData(TarEntryType.SymbolicLink)]
    [InlineData(TarEntryType.RegularFile)]
    public Task Nothing_takes_the_place_of_a_folder_with_files(TarEntryType type) => AssertRefusedAsync(
        new HandmadeArchive().With(TarEntryType.RegularFile, "n/etc/x/job", "x")
            .With(type, "n/etc/x", link: "/etc/cron.d"),
        "and other members are below it");

    [Fact]
    public Task A_hard_link_to_a_folder_is_refused() => AssertRefusedAsync(
        new HandmadeArchive().With(TarEntryType.Directory, "n/x")
            .With(TarEntryType.HardLink, "n/y", link: "n/x"),
        "a hard link points to /x, which is not a file");

    [Fact]
    public Task A_link_is_not_replaced_by_a_file() => AssertRefusedAsync(
        new HandmadeArchive().With(TarEntryType.SymbolicLink, "n/x", link: "/etc/passwd")
            .With(TarEntryType.RegularFile, "n/x", "evil"),
        "/x is in the archive twice");

    [Theory]
    [InlineData("/etc/shadow")]
    [InlineData("n/../../etc/shadow")]
    [InlineData("n/etc/shadow")]
    public Task A_hard_link_leads_to_a_file_of_the_same_node_in_the_archive(string target) => AssertRefusedAsync(
        new HandmadeArchive().With(TarEntryType.HardLink, "n/x", link: target), "etc/shadow");

    [Fact]
    public Task A_device_is_refused() =>
        AssertRefusedAsync(new HandmadeArchive().With(TarEntryType.BlockDevice, "n/dev/sda"), "/dev/sda is a device");

    [Fact]
    public async Task A_manifest_that_lies_is_refused()
    {
        await AssertRefusedAsync(Lying(entry => entry with { Sha256 = new string('0', 64) }), "the SHA-256 of /a");
        await AssertRefusedAsync(Lying(entry => entry with { Size = 2 }), "does not match the manifest's entry for /a");
        await AssertRefusedAsync(Lying(entry => entry with { Mode = "4755" }), "the manifest's entry for /a");
        await AssertRefusedAsync(
            Lying(entry => entry with { Path = "/b" }), "/a does not match the manifest's entry for /b");
        await AssertRefusedAsync(Lying(entry => entry with { Path = null! }), "the manifest is incomplete");

        static HandmadeArchive Lying(Func<ManifestEntry, ManifestEntry> lie) =>
            new HandmadeArchive { Describe = lie }.With(TarEntryType.RegularFile, "n/a", "x");
    }

    [Fact]
    public async Task What_the_manifest_does_not_have_is_refused_and_so_is_what_is_missing()
    {
        var one = new HandmadeArchive().With(TarEntryType.RegularFile, "n/a", "x").Tar();
        var two = new HandmadeArchive().With(TarEntryType.RegularFile, "n/a", "x")
            .With(TarEntryType.RegularFile, "n/b", "x").Tar();
        const int LastMember = 2 * TarScanner.BlockSize;
        const int End = 2 * TarScanner.BlockSize;

        await AssertRefusedAsync([.. one[..^End], .. two[^(LastMember + End)..]], "n/b, which is not in the manifest");
        await AssertRefusedAsync([.. two[..^(LastMember + End)], .. two[^End..]], "/b is missing");
        await AssertRefusedAsync(two[..^End], "ends without an end mark");
        await AssertRefusedAsync(two[..^(End + 300)], "ends");
    }

    [Fact]
    public Task A_bomb_is_refused_before_it_is_read()
    {
        var bomb = new HandmadeArchive { Describe = entry => entry with { Size = NodeTar.Largest + 1 } }
            .With(TarEntryType.RegularFile, "n/a", "x").Tar();

        // The size of the last member, in octal digits.
        var header = bomb.Length - (4 * TarScanner.BlockSize);
        var size = Convert.ToString(NodeTar.Largest + 1, 8).PadLeft(11, '0');
        return AssertRefusedAsync(WithField(bomb, header, 124, size), "larger than 1 GiB");
    }

    [Property(MaxTest = 2000)]
    public Property Damage_is_refused_or_harmless_and_never_something_else()
    {
        var damage =
            from at in Gen.Choose(0, s_good.Length - 1)
            from value in Gen.Choose(0, 255)
            from removed in Gen.Frequency((4, Gen.Constant(0)), (1, Gen.Choose(1, 2000)))
            select (byte[])[.. s_good[..at], (byte)value, .. s_good[Math.Min(s_good.Length, at + 1 + removed)..]];
        return Prop.ForAll(damage.ToArbitrary(), IsReadOrRefused);
    }

    [Property(MaxTest = 500)]
    public Property No_pair_of_names_gets_out()
    {
        var part = Gen.Elements("n", "..", ".", "", "a", "b");
        var name = from length in Gen.Choose(1, 4) from parts in part.ArrayOf(length) select string.Join('/', parts);
        var type = Gen.Elements(
            TarEntryType.RegularFile, TarEntryType.Directory, TarEntryType.SymbolicLink, TarEntryType.HardLink);
        var members = from one in type
                      from first in name
                      from two in type
                      from second in name
                      select (one, "n/" + first, two, "n/" + second);
        return Prop.ForAll(members.ToArbitrary(), pair =>
        {
            var (one, first, two, second) = pair;
            var tar = new HandmadeArchive().With(one, first, link: "n/a").With(two, second, link: "n/a").Tar();
            var parts = new[] { first, second }.SelectMany(path => path.TrimEnd('/').Split('/'));
            var leadsOut = parts.Any(one => one is ".." or "." or "");
            var goesThroughLink = one != TarEntryType.Directory
                && second.StartsWith(first.TrimEnd('/') + "/", StringComparison.Ordinal);
            return !IsRead(tar) || (!leadsOut && !goesThroughLink);
        });
    }

    private static HandmadeArchive Good() => new HandmadeArchive()
        .With(TarEntryType.Directory, "n/etc/")
        .With(TarEntryType.RegularFile, "n/etc/a", new string('x', 700))
        .With(TarEntryType.SymbolicLink, "n/etc/link", link: "/anywhere/../at/all")
        .With(TarEntryType.HardLink, "n/etc/b", link: "n/etc/a")
        .With(TarEntryType.Fifo, "n/etc/pipe");

    private static byte[] WithField(byte[] tar, int header, int at, string text)
    {
        var changed = (byte[])tar.Clone();
        var block = changed.AsSpan(header, TarScanner.BlockSize);
        System.Text.Encoding.ASCII.GetBytes(text, block[at..]);
        block.Slice(148, 8).Fill((byte)' ');
        var sum = 0;
        foreach (var one in block)
        {
            sum += one;
        }

        System.Text.Encoding.ASCII.GetBytes(Convert.ToString(sum, 8).PadLeft(6, '0') + "\0", block[148..]);
        return changed;
    }

    private static bool IsReadOrRefused(byte[] tar)
    {
        _ = IsRead(tar);
        return true;
    }

    private static bool IsRead(byte[] tar)
    {
        try
        {
            HandmadeArchive.ReadAsync(tar).GetAwaiter().GetResult();
            return true;
        }
        catch (DrException refused) when (refused.Id == "ConfigurationArchiveDamaged")
        {
            return false;
        }
    }

    private static Task AssertRefusedAsync(HandmadeArchive archive, string reason) =>
        AssertRefusedAsync(archive.Tar(), reason);

    private static async Task AssertRefusedAsync(byte[] tar, string reason)
    {
        var refused = await Assert.ThrowsAsync<DrException>(() => HandmadeArchive.ReadAsync(tar));
        Assert.Equal("ConfigurationArchiveDamaged", refused.Id);
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }
}
