using System.Buffers.Binary;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.PointInTime;

/// <summary>The scripts that move WAL to and from its volume, on files of this machine.</summary>
public sealed class WalVolumeScriptTests : IDisposable
{
    private const int SegmentSize = 4096;
    private const string Link = "../volume";
    private const string OldWal = "1 2 4 archive_status/1.done";

    // Ends the script at its Nth change of a name, or flush.
    private const string Dying =
        """
        tick() { left=$((left - 1)); [ $left != 0 ] || exit 9; }
        mv() { tick; command mv "$@"; }; rm() { tick; command rm "$@"; }; ln() { tick; command ln "$@"; }
        cp() { tick; command cp "$@"; }; sync() { tick; }

        """;

    private readonly string _root = Directory.CreateTempSubdirectory("wal volume ").FullName;

    public WalVolumeScriptTests() => Arrange();

    private string Old => $"{_root}/old";

    private string New => $"{_root}/new";

    private string Volume => $"{_root}/volume";

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task After_an_interruption_the_swap_can_be_resumed_or_undone(bool isUndone)
    {
        foreach (var isInLink in new[] { false, true })
        {
            for (var (point, hasDied) = (1, true); hasDied; point++)
            {
                Arrange();
                hasDied = await RunAsync(isInLink ? 0 : point, "unlink-wal.sh", Old, "", "") is null
                    || (isInLink && await RunAsync(point, "link-wal.sh", New, Link) is null);
                var (kept, used) = isUndone ? (New, Old) : (Old, New);
                if (isUndone == isInLink)
                {
                    await RunAsync(0, "unlink-wal.sh", kept, "", "");
                }

                if (await InspectAsync(used) == "movable")
                {
                    await RunAsync(0, "link-wal.sh", used, Link);
                }

                Assert.Equal(Link, new FileInfo($"{used}/pg_wal").LinkTarget);
                Assert.Null(new FileInfo($"{kept}/pg_wal").LinkTarget);
                Assert.Equal((OldWal, "7"), (Wal(Old).Replace("3 ", ""), Wal(New)));
                Assert.All([Old, New], data => Assert.Single(Directory.GetFileSystemEntries(data)));
                Assert.True(File.Exists($"{Volume}/lost+found/file"));
            }
        }
    }

    [Fact]
    public async Task Recycled_segments_are_left_out_and_those_that_were_copied_early_are_not_read_again()
    {
        await RunAsync(0, "copy-old-wal.sh", Old, $"{New}/early");
        File.WriteAllText($"{Volume}/{Name(1)}", "");
        File.WriteAllText($"{New}/early/{Name(0)}", "recycled since");

        await RunAsync(0, "unlink-wal.sh", Old, "", $"{New}/early");

        Assert.Equal(OldWal, Wal(Old));
        Assert.Equal(SegmentSize, new FileInfo($"{Old}/pg_wal/{Name(1)}").Length);
        Assert.False(Directory.Exists($"{New}/early"));
    }

    [Fact]
    public async Task Nothing_is_concluded_from_the_header_of_a_newer_PostgreSQL()
    {
        foreach (var name in new[] { Name(3), Name(4) })
        {
            await using var segment = File.OpenWrite($"{Volume}/{name}");
            segment.Write([0x23, 0xD1]);
        }

        Assert.Contains("\nvolume-wal 10 unknown\n", await RunAsync(0, "inspect-data.sh", Old, ""));
        await RunAsync(0, "unlink-wal.sh", Old, "", "");
        Assert.Equal("1 2 3 4 archive_status/1.done", Wal(Old));
    }

    [Fact]
    public async Task WAL_that_has_outlived_its_data_is_kept_also_when_the_step_is_repeated()
    {
        File.Delete($"{Old}/pg_wal");
        var read = await RunAsync(0, "read-wal-link.sh", Old, Link);
        Assert.StartsWith($"lost {Old}\nlink {Link}\npath {Volume}\n", read);

        await RunAsync(0, "unlink-wal.sh", Old, Volume, "");
        await RunAsync(0, "unlink-wal.sh", Old, Volume, "");

        Assert.Equal(OldWal, Wal(Old));
        Assert.Equal("movable", await InspectAsync(New));
    }

    [Fact]
    public async Task The_WAL_of_other_data_is_deleted_only_if_the_plan_says_so_and_nothing_uses_it()
    {
        Assert.Equal($"{Link} has older files, which are kept", await InspectAsync(New));
        Assert.Equal("movable", await InspectAsync(New, "discards"));

        await using var used = File.OpenRead($"{Volume}/{Name(2)}");

        Assert.Equal($"a running process uses the WAL in {Volume}", await InspectAsync(New, "discards"));
        await Assert.ThrowsAsync<DrException>(() => RunAsync(0, "unlink-wal.sh", Old, "", ""));
    }

    [Fact]
    public async Task A_folder_that_is_gone_is_created_again_in_spite_of_a_stale_pid_file()
    {
        Directory.Delete(Volume, recursive: true);
        File.WriteAllText($"{New}/postmaster.pid", "1\n");

        await RunAsync(0, "unlink-wal.sh", Old, "", "");
        await RunAsync(0, "link-wal.sh", New, Link);

        Assert.Equal(("", "7", "linked"), (Wal(Old), Wal(New), await InspectAsync(New)));
    }

    // Guides move pg_wal with "mv pg_wal pg_wal.old; ln -s". That folder is then in each backup.
    [Fact]
    public async Task A_folder_that_was_left_when_the_link_was_made_is_kept()
    {
        string[] left = [$"{Old}/pg_wal.old/archive_status", $"{New}/pg_wal.old/archive_status"];
        Array.ForEach(left, folder => Directory.CreateDirectory(folder));
        Assert.Equal($"{Link} has older files, which are kept", await InspectAsync(New));

        await RunAsync(0, "unlink-wal.sh", Old, "", "");
        await RunAsync(0, "link-wal.sh", New, Link);

        Assert.Equal((OldWal, "7", "linked"), (Wal(Old), Wal(New), await InspectAsync(New)));
        Assert.All(left, folder => Assert.True(Directory.Exists(folder)));
    }

    [Fact]
    public async Task A_folder_with_the_name_of_the_new_link_is_not_taken_for_the_volume()
    {
        Directory.CreateDirectory($"{New}/pg_wal.new/archive_status");

        await Assert.ThrowsAsync<DrException>(() => RunAsync(0, "link-wal.sh", New, Link));

        Assert.Equal(("7", true), (Wal(New), Directory.Exists($"{New}/pg_wal.new/archive_status")));
    }

    [Fact]
    public async Task A_move_that_an_earlier_release_has_left_between_its_renames_is_completed()
    {
        Directory.Move($"{New}/pg_wal", $"{New}/pg_wal.old");
        File.CreateSymbolicLink($"{New}/pg_wal.new", Link);
        Assert.Equal("movable", await InspectAsync(New));

        await RunAsync(0, "link-wal.sh", New, Link);

        Assert.Equal("linked", await InspectAsync(New));
    }

    private static string Name(int number) => $"0000000A00000001{number:X8}";

    private static string Wal(string data) => string.Join(
        ' ',
        Directory.GetFiles($"{data}/pg_wal", "0*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath($"{data}/pg_wal", file).Replace(Name(0)[..^1], "")).Order());

    // Segment 1 is archived, 2 is open, 3 is recycled, and 4 has a header of zeros.
    private void Arrange()
    {
        Directory.Delete(_root, recursive: true);
        Array.ForEach(
            [Old, $"{New}/pg_wal", $"{Volume}/archive_status", $"{Volume}/lost+found"],
            folder => Directory.CreateDirectory(folder));
        File.CreateSymbolicLink($"{Old}/pg_wal", Link);
        File.WriteAllText($"{Volume}/lost+found/file", "");
        File.WriteAllText($"{Volume}/archive_status/{Name(1)}.done", "");
        foreach (var (number, written) in new[] { (1, 1), (2, 2), (3, 0), (4, -1), (7, 7) })
        {
            var content = new byte[SegmentSize];
            var address = written < 0 ? 0 : (1L << 32) + (written * SegmentSize);
            BinaryPrimitives.WriteInt64LittleEndian(content.AsSpan(8), address);
            File.WriteAllBytes($"{(number == 7 ? $"{New}/pg_wal" : Volume)}/{Name(number)}", content);
        }
    }

    private static Task<string?> InspectAsync(string data, string discards = "") =>
        RunAsync(0, "inspect-wal-link.sh", data, Link, "", discards);

    /// <returns>The output; null if the script has died at the given point.</returns>
    private static async Task<string?> RunAsync(int point, string script, params string[] arguments)
    {
        await using var node = LocalNode.Here();
        var text = $"left={point}\n{Dying}{WalVolume.Script(script)}";
        var command = new ChangingCommand("sh", ["-c", text, "sh", .. arguments]) { AcceptedExitCodes = [0, 9] };
        var result = await node.RunAsync(command, default);
        return result.ExitCode == 0 ? result.Output.Trim() : null;
    }
}
