using System.Buffers.Binary;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.PgBackRest.Wal;

/// <summary>wal-link.sh on two segments that have only the headers that it reads.</summary>
public sealed class WalLinkScriptTests : IDisposable
{
    private const int Size = 1 << 20;
    private const long Start = 5L << 32;
    private const int Switch = 0x40;

    private readonly string _folder = Directory.CreateTempSubdirectory("wal link ").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(4000, 24, Switch, 4000, 0, "linked")]
    [InlineData(8184, 24, Switch, 8184, 0, "linked")]
    [InlineData(Size - 64, 60, 0, Size - 64, 0, "linked")]
    [InlineData(Size - 8, 50, 0, Size - 8, 42, "linked")]
    [InlineData(Size - 8200, 8300, 0, Size - 8200, 124, "linked")]
    [InlineData(4000, 24, Switch, 4104, 0, "broken")]
    [InlineData(4000, 24, 0, 4000, 0, "broken")]
    [InlineData(Size - 64, 100, 0, Size - 64, 44, "broken")]
    [InlineData(4000, 24, Switch, -1, 0, "reset")]
    public async Task The_first_record_must_name_the_last_one_of_the_segment_before(
        int at, int length, int kind, int named, int rest, string expected)
    {
        var (before, segment) = (new byte[Size + 64], new byte[Size]);
        Record(before, at, length, Start - Size, kind);
        BinaryPrimitives.WriteInt64LittleEndian(segment.AsSpan(8), Start);
        BinaryPrimitives.WriteInt32LittleEndian(segment.AsSpan(16), rest);
        BinaryPrimitives.WriteInt32LittleEndian(segment.AsSpan(32), Size);
        Record(segment, 40 + ((rest + 7) / 8 * 8), 114, named < 0 ? 0 : Start - Size + named, 0);
        await File.WriteAllBytesAsync($"{_folder}/before", before[..Size]);
        await File.WriteAllBytesAsync($"{_folder}/segment", segment);

        Assert.Equal(expected, await RunAsync(_folder, "false"));
        Assert.Equal(expected, await RunAsync("", "sh", "-c", """echo P00 WARN: x; cat "$0/$1" >"$2" """, _folder));
    }

    [Fact]
    public async Task A_segment_that_cannot_be_fetched_gives_no_answer() =>
        Assert.Equal("", await RunAsync(_folder, "false"));

    private static void Record(byte[] segment, int at, int length, long previous, int kind)
    {
        foreach (var word in new[] { length, previous, kind })
        {
            at += at % 8192 == 0 ? 24 : 0;
            BinaryPrimitives.WriteInt64LittleEndian(segment.AsSpan(at), word);
            at += 8;
        }
    }

    private static async Task<string> RunAsync(string wal, params string[] fetch)
    {
        await using var node = LocalNode.Here();
        var command = WalBreak.Command(wal, "before", "segment", 0, fetch) with { AcceptedExitCodes = [0, 1] };
        return (await node.RunAsync(command, default)).Output.Trim();
    }
}
