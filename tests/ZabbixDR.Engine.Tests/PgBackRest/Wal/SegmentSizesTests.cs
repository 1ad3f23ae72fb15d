using System.Buffers.Binary;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Tests.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.PgBackRest.Wal;

/// <summary>An archive with segments of 64 MB, whose only set lies in a segment that fits every size.</summary>
public sealed class SegmentSizesTests : IDisposable
{
    private const int Size = 64 << 20;
    private const string First = "000000010000000000000000";
    private const string Sum = "34ab754312e548cbf05402463469c43b0f45b0a8";

    // Of pgBackRest 2.55.1, on standard output.
    private const string Warning = "P00   WARN: configuration file contains invalid option 'later-option'";

    private readonly StandInPrograms _programs = new();

    public void Dispose() => _programs.Dispose();

    [Theory]
    [InlineData("", "cat", true)]
    [InlineData(".gz", "gzip", true)]
    [InlineData(".bz2", "bzip2", true)]
    [InlineData(".lz4", "lz4", true)]
    [InlineData(".zst", "zstd", true)]
    [InlineData(".gz", "gzip", false)]
    [InlineData(".zst", "zstd", false)]
    public void The_size_is_read_from_a_segment_of_each_format(string extension, string packer, bool hasPython)
    {
        Assert.SkipUnless(File.Exists($"/usr/bin/{packer}"), $"{packer} is not installed");
        Assert.SkipUnless(File.Exists(hasPython ? "/usr/bin/python3" : "/usr/lib/apt/apt-helper"), "no unpacker");
        Archive(extension, packer, Size);
        var script = hasPython
            ? SegmentSizes.Script
            : SegmentSizes.Script.Replace("command -v python3", "false", StringComparison.Ordinal);

        var result = _programs.Run(["sh", "-c", script, "sh", "archive", First, "pgbackrest"]);

        Assert.Equal((0, $"{Size}\n"), (result.Code, result.Output));
    }

    [Fact]
    public async Task The_last_segment_of_a_folder_is_followed_by_the_first_of_the_next()
    {
        Archive(".gz", "gzip", Size);

        var archive = Assert.Single((await ReadAsync()).Archives);

        Assert.Equal([0L, 63, 64], archive.Segments.Keys.Select(segment => segment.Number).Order());
    }

    [Fact]
    public async Task A_size_that_cannot_be_read_is_an_error()
    {
        Archive(".gz", "gzip", 0);

        Assert.Equal("SegmentSizeUnknown", (await Assert.ThrowsAsync<DrException>(ReadAsync)).Id);
    }

    private Task<RepositoryContent> ReadAsync() =>
        new RepositoryReader(new PgBackRestCommands("zabbix", "postgres", null), new StandInNode(_programs))
            .ReadAsync(
                1, new ArchivedCluster().Set("full", 1, 0, 0).Content().Backups, TimeSpan.FromMinutes(1), default);

    private void Archive(string extension, string packer, int size)
    {
        var segment = new byte[1 << 20];
        new Random(1).NextBytes(segment.AsSpan(0, 200_000));
        BinaryPrimitives.WriteInt32LittleEndian(segment.AsSpan(32), size);
        File.WriteAllBytes($"{_programs.Folder}/segment", segment);
        var files = new[] { First, "00000001000000000000003F", "000000010000000100000000" }
            .Select(name => $$"""
                "17-1/{{name[..16]}}/{{name}}-{{Sum}}{{extension}}":{"type":"file","size":9,"time":1}
                """);
        _programs.Add(
            "pgbackrest",
            $$"""
            echo "{{Warning}}"
            case $* in
            *repo-get*) {{packer}} <{{_programs.Folder}}/segment ;;
            *json*archive/*) echo '{ {{string.Join(',', files)}} }' ;;
            *json*) echo '{}' ;;
            *) echo {{First}}-{{Sum}}{{extension}} ;;
            esac
            """);
    }
}
