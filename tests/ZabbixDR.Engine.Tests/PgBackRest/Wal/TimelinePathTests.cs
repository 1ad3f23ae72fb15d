using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Tests.PgBackRest.Wal;

public sealed class TimelinePathTests
{
    private const long Size = WalSegment.DefaultSize;

    [Fact]
    public void A_history_file_gives_the_way_and_the_timeline_of_each_segment()
    {
        var way = TimelinePath.Parse(
            "1\t0/C0000A0\tno recovery target specified\n\n2\t0/14000000\tbefore 2026-11-29 08:53:00+00\n", 3)!;

        Assert.Equal([1, 2, 3], way.Timelines);
        Assert.Equal((2, PgLsn.Parse("0/14000000")), way.Fork);
        Assert.Equal("00000001000000000000000B", way.At(0x0B, Size).Name(Size));
        Assert.Equal("00000002000000000000000C", way.At(0x0C, Size).Name(Size));
        Assert.Equal("000000020000000000000013", way.At(0x13, Size).Name(Size));
        Assert.Equal("000000030000000000000014", way.At(0x14, Size).Name(Size));
    }

    [Fact]
    public void What_lies_behind_the_fork_is_not_on_the_way()
    {
        var way = TimelinePath.Parse("1 0/C0000A0 why\n", 2)!;

        Assert.True(way.Passes(1, PgLsn.Parse("0/C0000A0")));
        Assert.False(way.Passes(1, PgLsn.Parse("0/C0000A1")));
        Assert.True(way.Passes(2, PgLsn.Parse("0/C0000A0")));
        Assert.False(way.Passes(3, PgLsn.Parse("0/D000000")));
    }

    [Fact]
    public void A_recovery_to_before_a_failover_ends_the_earlier_timeline_at_its_target()
    {
        var path = TimelinePath.Parse("1 0/16000000 no recovery target specified\n2 0/13000000 before\n", 3)!;

        Assert.True(path.Passes(1, PgLsn.Parse("0/13000000")));
        Assert.False(path.Passes(1, PgLsn.Parse("0/15000000")));
        Assert.False(path.Passes(2, PgLsn.Parse("0/16000000")));
        Assert.Equal(PgLsn.Parse("0/13000000"), path.PartsFrom(TimelinePath.Alone(1)));
    }

    [Fact]
    public void A_history_tells_which_forks_undid_something()
    {
        var way = TimelinePath.Parse(
            "1\t0/C0000A0\tno recovery target specified\n\n2\t0/14000000\tbefore 2026-11-29 08:53:00+00\n", 3)!;

        Assert.Equal(
            [(1, 2, false), (2, 3, true)], way.Forks.Select(fork => (fork.Parent, fork.Timeline, fork.IsUndoing)));
    }

    [Theory]
    [InlineData("", 1, "1 0/C0000A0 why\n", 2, "0/C0000A0")]
    [InlineData("1 0/C0000A0 why\n", 2, "1 0/D000000 why\n", 3, "0/C0000A0")]
    [InlineData("1 0/C0000A0 why\n2 0/E000000 why\n", 4, "1 0/C0000A0 why\n2 0/F000000 why\n", 5, "0/E000000")]
    [InlineData("1 0/C0000A0 why\n", 2, "1 0/C0000A0 why\n", 3, "0/C0000A0")]
    [InlineData("1 0/C0000A0 why\n", 2, "1 0/C0000A0 why\n", 2, null)]
    public void Two_ways_part_where_the_first_of_them_leaves_what_they_share(
        string first, int one, string second, int other, string? from)
    {
        var (left, right) = (TimelinePath.Parse(first, one)!, TimelinePath.Parse(second, other)!);

        Assert.Equal(from is null ? null : PgLsn.Parse(from), left.PartsFrom(right));
        Assert.Equal(left.PartsFrom(right), right.PartsFrom(left));
    }

    [Theory]
    [InlineData("x 0/0 y")]
    [InlineData("2 0/0 y")]
    [InlineData("1")]
    [InlineData("1 nowhere y")]
    public void What_is_no_history_of_the_timeline_is_refused(string text) => Assert.Null(TimelinePath.Parse(text, 2));

    [Theory]
    [InlineData("000000010000000000000009", "0/9000028", 16)]
    [InlineData("000000010000000100000003", "1/C000028", 64)]
    public void The_size_of_a_segment_follows_from_name_and_position(string segment, string lsn, int mebibytes) =>
        Assert.Equal(mebibytes * 1024L * 1024, WalSegment.SizeFrom(segment, PgLsn.Parse(lsn)));
}
