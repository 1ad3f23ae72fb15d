using System.Collections.Concurrent;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Tests.Runs;

public sealed class ParallelStepTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Nodes_work_at_the_same_time_and_each_one_does_its_steps_in_order()
    {
        var work = new Work { Together = ["a1", "b1"] };

        var run = await ExecutorOf(work).RunAsync(null, CancellationToken.None);

        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        Assert.Equal(["a1", "a2"], work.Done.Where(step => step[0] == 'a').Take(2));
        Assert.Equal(["b1", "b2"], work.Done.Where(step => step[0] == 'b'));
        Assert.Equal("a3", work.Done.Last());
    }

    [Fact]
    public async Task After_a_failure_the_other_nodes_end_their_step_and_no_other_one_begins()
    {
        var work = new Work { Together = ["a1", "b1"], Failing = "a1" };
        var executor = ExecutorOf(work);

        var error = await Assert.ThrowsAsync<DrException>(() => executor.RunAsync(null, CancellationToken.None));

        Assert.Equal(("StepFailed", "a"), (error.Id, error.Node));
        Assert.Contains("Step a1 of ", error.Message, StringComparison.Ordinal);
        Assert.Equal(["b1"], work.Done);
    }

    [Fact]
    public void Nodes_that_work_at_the_same_time_count_once_in_the_expected_duration()
    {
        DrPlanStep[] steps = [.. PlanSteps.InParallel([Step("a1"), Step("a2"), Step("b1")]), Step("b2")];
        var plan = RunExecutorTests.Plan("one", 0) with
        {
            Steps = [.. steps.Select(step => step with { Expected = TimeSpan.FromSeconds(1) })],
        };

        Assert.Equal(TimeSpan.FromSeconds(3), plan.Expected);
    }

    [Fact]
    public async Task Lanes_run_at_the_same_time_on_one_node_and_the_next_step_waits_for_all()
    {
        var work = new Work { Together = ["a2", "a3"] };
        DrPlanStep[] steps = [.. PlanSteps.SideBySide([Step("a1"), Step("a2")], [Step("a3"), Step("b1")]), Step("b2")];

        await ExecutorOf(work, steps).RunAsync(null, CancellationToken.None);

        Assert.Equal(("a1", "b2", 5), (work.Done.First(), work.Done.Last(), work.Done.Count));
    }

    [Fact]
    public void Each_step_waits_for_the_one_before_it_in_its_lane_or_for_all_lanes_before_it()
    {
        DrPlanStep[] steps =
        [
            Step("a1"),
            .. PlanSteps.SideBySide([.. PlanSteps.InParallel([Step("a2"), Step("b1")]), Step("a3")], [], [Step("a4")]),
            .. PlanSteps.SideBySide([Step("a5")], [null, Step("a6")]),
            .. PlanSteps.SideBySide([Step("b2")], [null]),
        ];
        List<string> waits = [];

        var last = StepOrder.Follow<string>(steps, (step, earlier) =>
        {
            waits.Add($"{step.Id}:{string.Join(',', earlier)}");
            return step.Id;
        });

        Assert.Equal(["a1:", "a2:a1", "b1:a1", "a3:a2,b1", "a4:a1", "a5:a3,a4", "a6:a3,a4", "b2:a5,a6"], waits);
        Assert.Equal(["b2"], last);
    }

    private static RunExecutor ExecutorOf(Work work) =>
        ExecutorOf(work, [.. PlanSteps.InParallel([Step("a1"), Step("a2"), Step("b1"), Step("b2")]), Step("a3")]);

    private static RunExecutor ExecutorOf(Work work, DrPlanStep[] steps)
    {
        var plan = RunExecutorTests.Plan("one", 0) with { Steps = steps };
        var (history, held) = (RunHistory.Begin(plan), new SimulatedWorld(1));
        return new RunExecutor(step => new StepWork(work, step.Id), history, new NoCopies(), held, Observe);

        void Observe(DrStepResult step) => _ = step.Status == DrStepStatus.Failed && work.Failed.TrySetResult();
    }

    private static DrPlanStep Step(string id) =>
        RunExecutorTests.Plan("one", 1).Steps[0] with { Id = id, Node = id[..1] };

    private sealed class NoCopies : IJournalCopies
    {
        public Task WriteAsync(JournalLine line, string? node, CancellationToken cancellation) => Task.CompletedTask;
    }

    private sealed class Work
    {
        private readonly ConcurrentDictionary<string, TaskCompletionSource> _begun = new();

        /// <summary>Steps that end only after all of them have begun.</summary>
        public required string[] Together { get; init; }

        public string? Failing { get; init; }

        public TaskCompletionSource Failed { get; } = new();

        public ConcurrentQueue<string> Done { get; } = [];

        public async Task DoAsync(string step)
        {
            if (Together.Contains(step))
            {
                Begun(step).SetResult();
                await Task.WhenAll(Together.Select(other => Begun(other).Task)).WaitAsync(s_patience);
            }

            if (step == Failing)
            {
                throw DrException.Of(DrErrorKind.DiskFull, step[..1], "Doing it", "it cannot be", "Mend it.");
            }

            if (Failing is not null)
            {
                // The failure comes first. The executor notes it right after it has reported the step.
                await Failed.Task.WaitAsync(s_patience);
                await Task.Delay(TimeSpan.FromMilliseconds(200));
            }

            Done.Enqueue(step);
        }

        private TaskCompletionSource Begun(string step) => _begun.GetOrAdd(
            step, _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
    }

    private sealed class StepWork(Work work, string step) : IStepWork
    {
        public Task<StepState> LookAsync(CancellationToken cancellation)
        {
            var isDone = work.Done.Contains(step);
            return Task.FromResult(new StepState(isDone, isDone ? "it is done" : "it is not done"));
        }

        public Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
            work.DoAsync(step);
    }
}
