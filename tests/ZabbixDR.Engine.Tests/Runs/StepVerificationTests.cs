using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Runs;

/// <summary>The node of a step that is not idempotent stalls when its work has ended.</summary>
[Trait("Category", "Slow")]
public sealed class StepVerificationTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_short_stall_neither_stops_the_run_nor_repeats_the_work(bool timesOut)
    {
        var work = new StallingWork(stalledLooks: 2, timesOut);

        var run = await RunAsync(work);

        Assert.Equal((DrRunStatus.Succeeded, 1), (run.Status, work.Runs));
    }

    [Fact]
    public async Task A_step_that_no_check_finds_done_fails()
    {
        var work = new StallingWork(stalledLooks: int.MaxValue, timesOut: false);

        var error = await Assert.ThrowsAsync<DrException>(() => RunAsync(work));

        Assert.Contains("the step is not done: Patroni does not answer", error.Message, StringComparison.Ordinal);
        Assert.Equal(1, work.Runs);
    }

    [Fact]
    public async Task The_error_of_the_run_says_once_that_the_step_failed_and_the_inner_error_stands_alone()
    {
        var step = RunExecutorTests.Plan("one", 1).Steps[0];

        var error = await Assert.ThrowsAsync<DrException>(() => RunAsync(new StallingWork(int.MaxValue, false)));

        Assert.StartsWith(
            $"Step step-1 of A simulated run (run one) on node-1 failed: {step.What}: its commands reported",
            error.Message,
            StringComparison.Ordinal);
        Assert.StartsWith($"{step.What} on node-1 failed: ", error.InnerException!.Message, StringComparison.Ordinal);
    }

    private static async Task<DrRun> RunAsync(IStepWork work)
    {
        Clock.Provider = new FastClock();
        var world = new SimulatedWorld(1);
        var history = RunHistory.Begin(RunExecutorTests.Plan("one", 1));
        return await new RunExecutor(_ => work, history, world, world, _ => { }).RunAsync(null, CancellationToken.None);
    }

    private sealed class StallingWork(int stalledLooks, bool timesOut) : IStepWork
    {
        private int _looks;

        public int Runs { get; private set; }

        public Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(this switch
        {
            { Runs: 0 } => StepState.NotDone("it has not begun"),
            _ when ++_looks > stalledLooks => StepState.Done("it runs"),
            _ when timesOut => throw DrException.Of(DrErrorKind.Timeout, "node-1", "Looking", "no answer", "Wait."),
            _ => StepState.NotDone("Patroni does not answer"),
        });

        public Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
            Task.FromResult(++Runs);
    }
}
