namespace ZabbixDR.Engine.Tests.Time;

public sealed class PollTests
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task A_condition_that_holds_costs_no_pause()
    {
        _ = new TestTime();

        var waiting = Poll.UpTo(s_second).UntilAsync(() => Task.FromResult(true), CancellationToken.None);

        Assert.True(waiting.IsCompleted);
        Assert.True(await waiting);
    }

    [Fact]
    public async Task Pauses_begin_short_and_grow_to_the_longest_one()
    {
        var times = await CheckTimesAsync(Poll.UpTo(s_second).For(30 * s_second));

        var pauses = times.Zip(times.Skip(1), (before, after) => (after - before).TotalSeconds).ToList();
        Assert.Equal((0.1, 1), (pauses[0], pauses[^1]));
        Assert.Equal(pauses.Order(), pauses);
        Assert.InRange(times[^1].TotalSeconds, 30, 31);
    }

    [Fact]
    public async Task A_periodic_poll_pauses_before_its_first_check() => Assert.Equal(
        [s_second, 2 * s_second, 3 * s_second], await CheckTimesAsync(Poll.Every(s_second).For(3 * s_second)));

    [Fact]
    public async Task A_limit_of_zero_allows_one_check_and_returns_its_reading()
    {
        var checks = 0;

        var last = await Poll.UpTo(s_second).For(TimeSpan.Zero)
            .UntilAsync(() => Task.FromResult(++checks), _ => false, CancellationToken.None);

        Assert.Equal((1, 1), (checks, last));
    }

    [Fact]
    public async Task Cancellation_ends_a_pause()
    {
        _ = new TestTime();
        using var stop = new CancellationTokenSource();
        var waiting = Poll.UpTo(s_second).UntilAsync(() => Task.FromResult(false), stop.Token);

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    private static async Task<List<TimeSpan>> CheckTimesAsync(Poll poll)
    {
        var time = new TestTime();
        var (clock, times) = (ElapsedTimer.StartNew(), new List<TimeSpan>());
        var waiting = poll.UntilAsync(
            () =>
            {
                times.Add(clock.Elapsed);
                return Task.FromResult(false);
            },
            CancellationToken.None);
        await time.PassAsync(60 * s_second);
        Assert.False(await waiting);
        return times;
    }
}
