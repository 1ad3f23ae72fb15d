using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Recovery.Steps.History;
using ZabbixDR.Engine.Tests.PgBackRest;
using ZabbixDR.Engine.Tests.Recovery.Simulation;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.Copy;

public sealed class DiskGuardTests
{
    private const long MiB = 1 << 20, GiB = 1 << 30;

    private readonly Collected<OperationMessage> _messages = [];
    private int _reads;

    [Fact]
    public void Rows_and_WAL_add_up_on_one_file_system_and_only_the_primary_has_the_temporary_table()
    {
        var need = DiskNeed.OfValues(100 * MiB) with { Temporary = 10 * MiB };

        var demands = need.On([Server("a", 290 * MiB), Server("b", 290 * MiB)]);

        Assert.Equal([-2 * MiB, 8 * MiB], demands.Select(one => one.Spare));
        Assert.Equal(
            "/data on a has 290 MiB free and needs about 292 MiB "
                + "(110 MiB for rows, 150 MiB for WAL, 32 MiB as a reserve)",
            $"{demands[0]}");
    }

    [Fact]
    public void A_tablespace_and_the_WAL_are_compared_with_their_own_file_systems()
    {
        var server = new ServerDisks("a", [Disk("/space", GiB)], [Disk("/data", 1)], Disk("/wal", 2 * GiB));

        var demands = DiskNeed.OfValues(100 * MiB).On([server]);

        Assert.Equal(
            [("/space", 100 * MiB, 0), ("/wal", 0, 150 * MiB)],
            demands.Select(one => (one.MountPoint, one.Rows, one.Wal)));
    }

    [Fact]
    public void Two_mounts_of_one_file_system_share_its_free_space()
    {
        var server = Server("a", 200 * MiB) with { Wal = Disk("/wal", 200 * MiB) };

        Assert.Equal(-82 * MiB, Assert.Single(DiskNeed.OfValues(100 * MiB).On([server])).Spare);
    }

    [Theory]
    [InlineData(true, GiB, GiB, GiB)]
    [InlineData(true, -GiB, 32 * MiB, 32 * MiB)]
    [InlineData(true, null, 10 * GiB, 10 * GiB)]
    [InlineData(false, GiB, 10 * GiB, GiB)]
    public void WAL_that_is_recycled_needs_no_space(bool isSliced, long? growth, long onPrimary, long onStandby)
    {
        var server = Server("a", GiB) with { WalGrowth = growth };

        var demands = (new DiskNeed(10 * GiB, 10 * GiB) { IsSliced = isSliced }).On([server, server]);

        Assert.Equal([onPrimary, onStandby], demands.Select(one => one.Wal));
    }

    [Theory]
    [InlineData(MiB, MiB)]
    [InlineData(100 * MiB, 32 * MiB)]
    [InlineData(5 * GiB, 512 * MiB)]
    [InlineData(500 * GiB, GiB)]
    public void The_reserve_follows_the_size_of_the_write(long bytes, long reserve) =>
        Assert.Equal(reserve, Assert.Single(DiskNeed.OfValues(bytes).On([Server("a", GiB)])).Reserve);

    // Thirty days of 100 MiB each. Without a known ratio, and for a single chunk, compression is not counted on.
    [Theory]
    [InlineData(23, 1, 0.1, 700 + 230 + 100, 60)]
    [InlineData(23, 7, 0.1, 900 + 210 + 700, 420)]
    [InlineData(23, 1, 1, 3000, 0)]
    [InlineData(0, 1, 0.1, 3000, 0)]
    [InlineData(30, 30, 0.1, 3000, 0)]
    public void Chunks_that_the_policy_compresses_need_their_full_size_only_one_at_a_time(
        int before, int interval, double ratio, long data, long temporary)
    {
        const int Day = CompressionPolicy.Day;
        var policy = new CompressionPolicy(before * Day, interval * Day, Recompresses: true, ratio);
        var table = new ValueTable("history", [], IsHypertable: true, null) { Compression = policy };
        HistoryOutput.MissingDay[] days =
            [.. Enumerable.Range(0, 30).Select(day => new HistoryOutput.MissingDay("history", day, 100 * MiB))];

        var need = HistorySpace.NeedOf([table, table with { Name = "history_uint" }], days);

        Assert.Equal((data * MiB, temporary * MiB, 4500 * MiB), (need.Data, need.Temporary, need.Wal));
    }

    [Fact]
    public async Task A_write_that_is_compressed_on_the_way_is_checked_to_its_end_and_asks_for_the_compressed_rest()
    {
        var free = 2 * GiB;
        var guard = Guard(() => Server("a", free) with { WalGrowth = 0 });
        await guard.RequireAsync(DiskNeed.OfValues(10 * GiB, 900 * MiB, 124 * MiB), default);
        guard.Count(5 * GiB);
        free = MiB;

        var stop = await Assert.ThrowsAsync<DrException>(() => guard.BeforeSliceAsync(MiB, default));

        Assert.Contains("(512 MiB for rows", stop.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(MiB, 4 * MiB)]
    public async Task A_small_write_is_allowed_on_a_nearly_full_disk(long bytes, long free)
    {
        var guard = Guard(() => Server("a", free));

        Assert.Null(await Record.ExceptionAsync(async () =>
        {
            await guard.RequireAsync(DiskNeed.OfValues(bytes), default);
            await guard.BeforeSliceAsync(5 * MiB, default);
        }));
    }

    [Fact]
    public async Task A_write_that_is_larger_than_its_estimate_is_still_checked()
    {
        var free = GiB;
        var guard = Guard(() => Server("a", free));
        await guard.RequireAsync(DiskNeed.OfValues(MiB), default);
        guard.Count(2 * MiB);
        free = MiB;

        var stop = await Assert.ThrowsAsync<DrException>(() => guard.BeforeSliceAsync(MiB, default));

        Assert.Equal("DiskSpaceMissing", stop.Id);
    }

    [Fact]
    public async Task A_write_stops_with_its_reserve_left_if_something_else_takes_the_space()
    {
        var free = 3 * GiB;
        var guard = Guard(() => Server("a", free));
        await guard.RequireAsync(DiskNeed.OfValues(GiB), default);
        free = GiB;
        var slices = 0;

        var stop = await Assert.ThrowsAsync<DrException>(async () =>
        {
            for (; slices < 1024; slices++)
            {
                await guard.BeforeSliceAsync(MiB, default);
                guard.Count(MiB);
                free -= 5 * MiB;
            }
        });

        Assert.Equal(("DiskSpaceMissing", "a"), (stop.Id, stop.Node));
        Assert.InRange(free, 95 * MiB, 110 * MiB);
        Assert.InRange(_reads, 2, slices / 10);
    }

    [Theory]
    [InlineData(-256 * MiB, null)]
    [InlineData(0, "ArchiverTooSlow")]
    public async Task A_write_waits_for_the_archiver_while_its_backlog_decreases(long change, string? error)
    {
        var (clock, backlog) = (new FastClock(), 0L);
        Clock.Provider = clock;
        var guard = Guard(() =>
        {
            clock.Skip(TimeSpan.FromSeconds(40));
            return Server("a", 100 * GiB) with { Backlog = backlog += backlog > 0 ? change : 0 };
        });
        await guard.RequireAsync(DiskNeed.OfValues(GiB), default);
        backlog = 2 * GiB;

        var failure = await Record.ExceptionAsync(() => guard.CheckAsync(MiB, GiB, default));

        Assert.Equal((error, error is null ? GiB : 2 * GiB), (((DrException?)failure)?.Id, backlog));
    }

    [Fact]
    public async Task An_old_backlog_of_the_archiver_stops_no_write()
    {
        var guard = Guard(() => Server("a", 100 * GiB) with { Backlog = 9 * GiB });

        Assert.Equal(129 * MiB, await guard.CheckAsync(MiB, GiB, default));
    }

    [Fact]
    public async Task A_standby_that_does_not_answer_is_named_once_and_left_out()
    {
        var away = DrException.Of(DrErrorKind.Unreachable, "b", "Connecting", "no route", "Start it.");
        var guard = new DiskGuard(
            ["a", "b"], (node, _) => node == "a" ? Task.FromResult(Server(node, GiB)) : throw away, _messages);

        await guard.RequireAsync(DiskNeed.OfValues(MiB), default);
        await guard.CheckAsync(MiB, MiB, default);

        Assert.StartsWith(
            "The free disk space of b is not checked.", Assert.Single(_messages).Text, StringComparison.Ordinal);
    }

    private static DiskSpace Disk(string mount, long free) => new(mount, mount, 100 * GiB, free);

    private static ServerDisks Server(string node, long free) =>
        new(node, [Disk("/data", free)], [Disk("/data", free)], Disk("/data", free));

    private DiskGuard Guard(Func<ServerDisks> read) => new(
        ["a"],
        (_, _) =>
        {
            _reads++;
            return Task.FromResult(read());
        },
        _messages);
}
