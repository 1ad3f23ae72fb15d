using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Tests.Runs.Waits;

public sealed class WaitWatchTests
{
    private static readonly WaitReport s_stuck = new(false, ["etcd.service on a: cluster ID mismatch"], false);
    private static readonly TimeSpan s_never = TimeSpan.FromMinutes(1);
    private readonly FirstMessage _said = new();

    [Fact]
    public async Task Work_without_progress_is_named_with_its_state_and_the_error_of_its_service()
    {
        var warning = await Watch(s_stuck, s_never).RunAsync(_said.Task.WaitAsync, CancellationToken.None);

        Assert.True(warning.IsWarning);
        Assert.EndsWith(
            " s on a: Promote it.\n  State: it is a learner\n  etcd.service on a: cluster ID mismatch",
            warning.Text,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_permanent_error_ends_the_work_before_its_limit()
    {
        var failure = await Assert.ThrowsAsync<DrException>(
            () => SleepAsync(Watch(s_stuck with { IsHopeless = true }, s_never), s_never / 2));

        Assert.Equal("ServiceKeepsFailing", failure.Id);
        Assert.Contains("cluster ID mismatch", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Work_that_makes_progress_outlasts_its_limit_without_a_warning()
    {
        var limit = TimeSpan.FromSeconds(5);

        await SleepAsync(Watch(s_stuck with { HasProgress = true }, limit), limit * 1.2);

        Assert.False(_said.Task.IsCompleted);
    }

    [Fact]
    public Task Work_without_progress_ends_at_its_limit() => Assert.ThrowsAnyAsync<OperationCanceledException>(
        () => SleepAsync(Watch(s_stuck, TimeSpan.FromMilliseconds(200)), s_never));

    private static Task<bool> SleepAsync(WaitWatch watch, TimeSpan time) => watch.RunAsync(
        async stop =>
        {
            await Task.Delay(time, stop);
            return true;
        },
        CancellationToken.None);

    private WaitWatch Watch(WaitReport report, TimeSpan limit) => new("Promote it", "a", _said)
    {
        Patience = TimeSpan.FromMilliseconds(40),
        Limit = limit,
        ReadServices = _ => Task.FromResult(report),
        ReadState = _ => Task.FromResult("it is a learner"),
    };

    private sealed class FirstMessage()
        : TaskCompletionSource<OperationMessage>(TaskCreationOptions.RunContinuationsAsynchronously),
            IProgress<OperationMessage>
    {
        public void Report(OperationMessage value) => TrySetResult(value);
    }
}
