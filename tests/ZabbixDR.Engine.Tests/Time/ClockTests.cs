namespace ZabbixDR.Engine.Tests.Time;

public sealed class ClockTests
{
    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task The_time_a_timer_a_wait_and_a_limit_follow_the_provider()
    {
        var time = new TestTime();
        var (start, timer) = (Clock.Now, ElapsedTimer.StartNew());
        var waiting = Clock.DelayAsync(2 * s_minute, CancellationToken.None);
        using var limit = Clock.Limit(s_minute, CancellationToken.None);
        limit.CancelAfter(2 * s_minute);

        await time.PassAsync(s_minute);
        Assert.Equal((false, false), (waiting.IsCompleted, limit.IsCancellationRequested));
        await time.PassAsync(s_minute);

        Assert.Equal((true, true), (waiting.IsCompleted, limit.IsCancellationRequested));
        Assert.Equal((2 * s_minute, 2 * s_minute), (Clock.Now - start, timer.Elapsed));
    }

    [Fact]
    public void A_limit_ends_with_the_token_that_it_was_given_until_it_is_disposed()
    {
        using var outer = new CancellationTokenSource();
        using var limit = Clock.Limit(Timeout.InfiniteTimeSpan, outer.Token);
        var disposed = Clock.Limit(Timeout.InfiniteTimeSpan, outer.Token);
        disposed.Dispose();

        outer.Cancel();

        using var late = Clock.Limit(Timeout.InfiniteTimeSpan, outer.Token);
        Assert.True(limit.IsCancellationRequested && late.IsCancellationRequested);
        Assert.False(disposed.IsCancellationRequested);
    }
}
