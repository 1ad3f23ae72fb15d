using System.Globalization;
using System.IO.Compression;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Tests.PgBackRest.Wal;

/// <summary>The command that looks into a WAL segment, with a pgbackrest that hands out a recorded one.</summary>
public sealed partial class WalAnswerTests : IDisposable
{
    // The recorded segment has nothing behind this but zeros.
    private const int Written = 64 * 1024;
    private static readonly byte[] s_segment = Segment();
    private readonly StandInPrograms _programs = new();

    public WalAnswerTests() => _programs.Add(
        "pgbackrest", """case $* in *010\ /dev/stdout) cat "${0%/*}/next" ;; *) cat "${0%/*}/segment" ;; esac""");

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
    public void What_is_no_WAL_is_told_from_WAL_without_a_commit()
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

    private WalAnswer? Ask(byte[] segment, WalQuestion wanted, byte[]? next = null)
    {
        File.WriteAllBytes(Path.Combine(_programs.Folder, "next"), next ?? []);
        File.WriteAllBytes(Path.Combine(_programs.Folder, "segment"), segment);
        var command = new PgBackRestCommands("zabbix", "postgres", null).FindInSegment(
            1, "00000002000000000000000F", wanted, TimeSpan.Zero, next is null ? null : "000000020000000000000010");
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
