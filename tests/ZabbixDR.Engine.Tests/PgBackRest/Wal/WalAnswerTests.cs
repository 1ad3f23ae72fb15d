using System.Globalization;
using System.IO.Compression;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Tests.PgBackRest.Wal;

/// <summary>The command that looks into a WAL segment, with a pgbackrest that hands out a recorded one.</summary>
[Trait("Category", "Slow")]
public sealed partial class WalAnswerTests : IDisposable
{
    // The recorded segment has nothing behind this but zeros.
    private const int Written = 64 * 1024;
    private static readonly byte[] s_segment = Segment();
    private readonly StandInPrograms _programs = new();

    public WalAnswerTests() => _programs.Add(
        "pgbackrest", """shift $(($# - 2)); echo 'WARN: invalid option'; cat "${0%/*}/$1" >"$2" """);

    public void Dispose() => _programs.Dispose();

    [Fact]
    public void Every_commit_that_pg_waldump_finds_in_a_segment_is_found_with_its_place_and_time()
    {
        var expected = Recording.Lines("2.55.1", "pg_waldump.txt").Select(line => Line().Match(line))
            .Where(match => match.Success).Select(match => new WalCommit(
                PgLsn.Parse(match.Groups["lsn"].Value),
                uint.Parse(match.Groups["tx"].ValueSpan, CultureInfo.InvariantCulture),
                DateTimeOffset.ParseExact(
                    match.Groups["time"].Value,
                    "yyyy-MM-dd HH:mm:ss.ffffff",
                    CultureInfo.InvariantCulture,
                    DateTimeStyles.AssumeUniversal)))
                .ToList();

        Assert.NotEmpty(expected);
        Assert.Equal([expected.MaxBy(commit => commit.Time)!], Ask(s_segment, WalQuestion.LastCommit)!.Commits);
        Assert.Equal(expected, Ask(s_segment, WalQuestion.Commits)!.Commits);
        Assert.All(
            expected,
            commit => Assert.Equal([commit], Ask(s_segment, WalQuestion.CommitOf(commit.Transaction))!.Commits));
        Assert.Empty(Ask(s_segment, WalQuestion.CommitOf(1))!.Commits);
        Assert.Empty(Ask(s_segment, WalQuestion.RestorePoints)!.RestorePoints);
    }

    [Theory]
    [InlineData(8)]
    [InlineData(16)]
    [InlineData(24)]
    [InlineData(32)]
    public void A_commit_is_found_wherever_the_end_of_a_page_divides_it(int before)
    {
        const int Page = 8192, FirstHeader = 40, Header = 24, Flags = 2;
        var commit = Ask(s_segment, WalQuestion.Commits)!.Commits[0];
        var start = (int)(commit.Lsn.Position % Written);
        var record = s_segment.AsSpan(start, BitConverter.ToInt32(s_segment, start));

        // One record fills the first page up to the commit. Flag 1 says that a record goes on in the second.
        var moved = new byte[2 * Page];
        s_segment.AsSpan(0, FirstHeader).CopyTo(moved);
        moved[Flags] = 2;
        BitConverter.GetBytes(Page - FirstHeader - before).CopyTo(moved, FirstHeader);
        record[..before].CopyTo(moved.AsSpan(Page - before));
        s_segment.AsSpan(Page, Header).CopyTo(moved.AsSpan(Page));
        moved[Page + Flags] = 1;
        record[before..].CopyTo(moved.AsSpan(Page + Header));

        Assert.Equal(
            [commit with { Lsn = new PgLsn(commit.Lsn.Position - start + Page - before) }],
            Ask(moved, WalQuestion.CommitOf(commit.Transaction))!.Commits);
    }

    [Theory]
    [InlineData(8)]
    [InlineData(16)]
    [InlineData(24)]
    [InlineData(32)]
    public void A_commit_is_found_wherever_the_end_of_a_segment_divides_it(int before)
    {
        const int Page = 8192, Header = 40, Flags = 2, Address = 8, Remaining = 16;
        var commit = Ask(s_segment, WalQuestion.Commits)!.Commits[0];
        var start = (int)(commit.Lsn.Position % Written);
        var record = s_segment.AsSpan(start, BitConverter.ToInt32(s_segment, start));

        // Two segments of one page. The second has the rest of the commit, and then a commit of its own.
        var (first, next) = (new byte[Page], new byte[Page]);
        s_segment.AsSpan(0, Header).CopyTo(first);
        s_segment.AsSpan(0, Header).CopyTo(next);
        (first[Flags], next[Flags]) = (2, 3);
        BitConverter.GetBytes(Page - Header - before).CopyTo(first, Header);
        record[..before].CopyTo(first.AsSpan(Page - before));
        BitConverter.GetBytes(BitConverter.ToInt64(first, Address) + Page).CopyTo(next, Address);
        BitConverter.GetBytes(record.Length - before).CopyTo(next, Remaining);
        record[before..].CopyTo(next.AsSpan(Header));
        record.CopyTo(next.AsSpan(Header + ((record.Length - before + 7) / 8 * 8)));
        var expected = commit with { Lsn = new PgLsn(commit.Lsn.Position - start + Page - before) };

        WalQuestion[] asked = [WalQuestion.Commits, WalQuestion.LastCommit, WalQuestion.CommitOf(commit.Transaction)];
        Assert.All(asked, question =>
        {
            Assert.True(Ask(first, question) is { IsCutOff: true, Commits: [] });
            Assert.Equal([expected], Ask(first, question, next)!.Commits);
        });
        Assert.Single(Ask(next, WalQuestion.Commits)!.Commits);
        Assert.False(Ask(s_segment, WalQuestion.Commits)!.IsCutOff);
    }

    [Theory]
    [InlineData(8, 10_000, 3)]
    [InlineData(32, 20_000, 4)]
    [InlineData(200, 41_000, 7)]
    [InlineData(8, 16_312, 3)]
    public async Task A_commit_that_spans_three_or_more_segments_is_found(int before, int length, int count)
    {
        var (commit, record) = LongCommit(length);
        var segments = Spread(record, before);
        var expected = commit with { Lsn = new PgLsn(commit.Lsn.Position + segments[0].Length - before) };

        Assert.Equal(count, segments.Count);
        WalQuestion[] asked = [WalQuestion.Commits, WalQuestion.LastCommit, WalQuestion.CommitOf(commit.Transaction)];
        await Assert.AllAsync(asked, async one => Assert.Equal([expected], (await SearchAsync(segments, one)).Commits));
        Assert.All(segments[1..], later => Assert.Empty(Ask(later, WalQuestion.Commits)!.Commits));
    }

    [Fact]
    public async Task A_long_commit_whose_end_is_not_archived_or_was_never_written_is_no_commit()
    {
        // After a crash, PostgreSQL marks the page that lacks the record's rest: XLP_FIRST_IS_OVERWRITE_CONTRECORD.
        const int Flags = 2, Overwritten = 2 | 8;
        var segments = Spread(LongCommit(41_000).Record, 200);

        Assert.Empty((await SearchAsync(segments[..^1], WalQuestion.Commits)).Commits);
        segments[3][Flags] = Overwritten;
        Assert.Empty((await SearchAsync(segments, WalQuestion.Commits)).Commits);
    }

    [Fact]
    public void A_transaction_that_drops_a_database_tells_where_it_begins()
    {
        // Transaction 1046 has its records from 0/F000060 on. One of them becomes one of the resource manager Database.
        const int Record = 0x1B8, ResourceManager = 17, Database = 4;
        var dropping = s_segment.ToArray();
        dropping[Record + ResourceManager] = Database;

        var answer = Ask(dropping, WalQuestion.CommitOf(1046))!;
        Assert.True(answer.ChangesDatabase);
        Assert.Equal(PgLsn.Parse("0/F000060"), answer.Begins);
        Assert.False(Ask(s_segment, WalQuestion.CommitOf(1046))!.ChangesDatabase);
        Assert.False(Ask(dropping, WalQuestion.CommitOf(1047))!.ChangesDatabase);
    }

    [Fact]
    public void What_is_no_WAL_is_distinguished_from_WAL_without_a_commit()
    {
        Assert.Null(Ask([], WalQuestion.LastCommit));
        Assert.Null(Ask(
            "ERROR: it is something else, and longer than the header of a page"u8.ToArray(), WalQuestion.LastCommit));
        Assert.Empty(Ask(s_segment[..8192], WalQuestion.CommitOf(1))!.Commits);
    }

    [Fact]
    public void No_damage_makes_an_answer_that_cannot_be_read()
    {
        var random = new Random(1);
        for (var round = 0; round < 50; round++)
        {
            var damaged = s_segment[..random.Next(Written)];
            for (var hit = 0; hit < 20 && damaged.Length > 0; hit++)
            {
                damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
            }

            _ = Ask(damaged, WalQuestion.LastCommit);
            _ = Ask(damaged, WalQuestion.RestorePoints);
        }
    }

    private static string Name(int index) => $"0000000200000000{0xF + index:X8}";

    // Segments of one page each. The first ends with the record's first bytes, and the others continue it.
    private static List<byte[]> Spread(byte[] record, int before)
    {
        const int Page = 8192, Header = 40, Flags = 2, Address = 8, Remaining = 16;
        List<byte[]> segments = [];
        for (var (done, at) = (0, Page - before); done < record.Length; (done, at) = (done + Page - at, Header))
        {
            var segment = new byte[Page];
            s_segment.AsSpan(0, Header).CopyTo(segment);
            segment[Flags] = (byte)(done == 0 ? 2 : 3);
            var address = BitConverter.ToInt64(segment, Address) + (segments.Count * Page);
            BitConverter.GetBytes(address).CopyTo(segment, Address);
            BitConverter.GetBytes(record.Length - done).CopyTo(segment, Remaining);
            BitConverter.GetBytes(at - Header).CopyTo(segment, Header);
            record.AsSpan(done, Math.Min(Page - at, record.Length - done)).CopyTo(segment.AsSpan(at));
            segments.Add(segment);
        }

        return segments;
    }

    // A recorded commit, made as long as one with many subtransactions.
    private (WalCommit Commit, byte[] Record) LongCommit(int length)
    {
        const int RecordHeader = 24, LongData = 0xFE;
        var commit = Ask(s_segment, WalQuestion.Commits)!.Commits[0];
        var start = (int)(commit.Lsn.Position % Written);
        var record = new byte[length];
        s_segment.AsSpan(start, RecordHeader).CopyTo(record);
        BitConverter.GetBytes(length).CopyTo(record, 0);
        record[RecordHeader] = LongData;
        BitConverter.GetBytes(length - RecordHeader - 5).CopyTo(record, RecordHeader + 1);
        s_segment.AsSpan(start + RecordHeader + 2, sizeof(long)).CopyTo(record.AsSpan(RecordHeader + 5));
        return (commit with { Lsn = new PgLsn(commit.Lsn.Position - start) }, record);
    }

    private Task<WalAnswer> SearchAsync(List<byte[]> segments, WalQuestion wanted)
    {
        Store(segments);
        return new SegmentToSearch(Name(0), Enumerable.Range(1, segments.Count - 1).Select(Name))
            .SearchAsync(following => Task.FromResult(Run(wanted, following)!));
    }

    private WalAnswer? Ask(byte[] segment, WalQuestion wanted, byte[]? next = null)
    {
        Store([segment, next ?? []]);
        return Run(wanted, next is null ? [] : [Name(1)]);
    }

    private void Store(List<byte[]> segments)
    {
        foreach (var (index, segment) in segments.Index())
        {
            File.WriteAllBytes(Path.Combine(_programs.Folder, Name(index)), segment);
        }
    }

    private WalAnswer? Run(WalQuestion wanted, string[] following)
    {
        var command = new PgBackRestCommands("zabbix", "postgres", null)
            .FindInSegment(1, Name(0), wanted, TimeSpan.Zero, following);
        return WalAnswer.Parse(_programs.Run([command.Program, .. command.Arguments]).Output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    private static byte[] Segment()
    {
        using var file = File.OpenRead(
            Path.Combine(AppContext.BaseDirectory, "PgBackRest", "Recorded", "2.55.1", "00000002000000000000000F.gz"));
        using var unpacked = new GZipStream(file, CompressionMode.Decompress);
        var content = new byte[Written];
        unpacked.ReadExactly(content);
        return content;
    }

    [GeneratedRegex(
        @"tx: +(?<tx>\d+), lsn: (?<lsn>[0-9A-F]+/[0-9A-F]+),.*desc: "
            + @"(?:COMMIT|ABORT)\S* (?<time>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6}) UTC")]
    private static partial Regex Line();
}
