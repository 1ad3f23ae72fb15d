using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Tests.Time;

namespace ZabbixDR.Engine.Tests.Runs.Waits;

public sealed class WaitWatchTests
{
    private static readonly WaitReport s_stuck = new(false, ["etcd.service on a: cluster ID mismatch"], false);
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);
    private readonly FirstMessage _said = new();

    [Fact]
    public async Task Work_without_progress_is_named_with_its_state_and_the_error_of_its_service()
    {
        var time = new TestTime();
        var running = Watch(s_stuck).RunAsync(_said.Task.WaitAsync, CancellationToken.None);

        await time.PassAsync(TimeSpan.FromSeconds(14));
        Assert.False(_said.Task.IsCompleted);
        await time.PassAsync(TimeSpan.FromSeconds(1));

        var warning = await running;
        Assert.True(warning.IsWarning);
        Assert.Equal(
            "No progress for 15 s on a: Promote it.\n"
                + "  State: it is a learner\n  etcd.service on a: cluster ID mismatch",
            warning.Text);
    }

    [Fact]
    public async Task Work_without_progress_names_what_failed_earlier_in_the_run()
    {
        const string Earlier = "Earlier in this run, on b: haproxy.service does not run.";
        var time = new TestTime();
        var watch = new WaitWatch("Wait", "a", _said)
        {
            ReadServices = _ => Task.FromResult(s_stuck),
            EarlierFailures = () => [Earlier],
        };
        var running = watch.RunAsync(_said.Task.WaitAsync, CancellationToken.None);

        await time.PassAsync(TimeSpan.FromSeconds(15));

        Assert.EndsWith(Earlier, (await running).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_without_an_error_begins_with_a_notice()
    {
        await WorkAsync(Watch(WaitReport.Nothing), TimeSpan.FromSeconds(20), passing: s_limit / 2);

        Assert.True(await _said.Task is { IsWarning: false, IsNotice: true });
    }

    [Theory]
    [InlineData(20, false)]
    [InlineData(30, true)]
    public async Task Work_that_has_reached_its_goal_is_reported_only_if_it_does_not_end(int seconds, bool isReported)
    {
        await WorkAsync(Watch(s_stuck, isDone: true), TimeSpan.FromSeconds(seconds), passing: s_limit / 2);

        Assert.Equal(isReported, _said.Task.IsCompleted);
    }

    [Fact]
    public async Task A_permanent_error_ends_the_work_before_its_limit()
    {
        var failure = await Assert.ThrowsAsync<DrException>(
            () => WorkAsync(Watch(s_stuck with { IsHopeless = true }), s_limit, passing: s_limit / 2));

        Assert.Equal("ServiceKeepsFailing", failure.Id);
        Assert.Contains("cluster ID mismatch", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Work_that_makes_progress_outlasts_its_limit_without_a_warning()
    {
        await WorkAsync(Watch(s_stuck with { HasProgress = true }), 6 * s_limit, passing: 6 * s_limit);

        Assert.False(_said.Task.IsCompleted);
    }

    [Fact]
    public async Task Progress_in_words_is_shown_as_a_notice()
    {
        await WorkAsync(Watch(new(true, [], false) { Activity = "40%" }), 2 * s_limit, passing: 2 * s_limit);

        Assert.True(await _said.Task is { Text: "40%", IsNotice: true });
    }

    [Fact]
    public Task Work_without_progress_ends_at_its_limit() => Assert.ThrowsAnyAsync<OperationCanceledException>(
        () => WorkAsync(Watch(s_stuck), 2 * s_limit, passing: s_limit));

    private static async Task WorkAsync(WaitWatch watch, TimeSpan takes, TimeSpan passing)
    {
        var time = new TestTime();
        var running = watch.RunAsync(
            async stop =>
            {
                await Clock.DelayAsync(takes, stop);
                return true;
            },
            CancellationToken.None);
        await time.PassAsync(passing);
        await running;
    }

    private WaitWatch Watch(WaitReport report, bool isDone = false) => new("Promote it", "a", _said)
    {
        Limit = s_limit,
        ReadServices = _ => Task.FromResult(report),
        ReadState = _ => Task.FromResult(new StepState(isDone, "it is a learner")),
    };

    private sealed class FirstMessage()
        : TaskCompletionSource<OperationMessage>(TaskCreationOptions.RunContinuationsAsynchronously),
            IProgress<OperationMessage>
    {
        public void Report(OperationMessage value) => TrySetResult(value);
    }
}
