using ZabbixDR.Engine.Patroni.Rest;
using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Time;

namespace ZabbixDR.Engine.Tests.Runs;

[Trait("Category", "Slow")]
public sealed class RunExecutorTests
{
    // Seeded: a failure names the seed, which shows it again.
    private const int Seeds = 250;

    [Fact]
    public Task Killed_anywhere_and_resumed_it_does_each_step_once_in_order_under_the_lock() =>
        KillAndResumeAsync(Seeds);

    [Fact]
    [Trait("Category", "Extended")]
    public Task A_run_survives_the_crashes_of_many_more_seeds() => KillAndResumeAsync(10_000);

    [Theory]
    [InlineData(SimulatedWorld.Fault.IntentWrittenLate, "before its intent was written")]
    [InlineData(SimulatedWorld.Fault.LockNotAsked, "held the lock")]
    [InlineData(SimulatedWorld.Fault.OutcomeForgotten, "was done twice")]
    internal async Task An_engine_that_is_broken_on_purpose_is_seen(SimulatedWorld.Fault fault, string seen)
    {
        var violations = new List<string>();
        for (var seed = 0; seed < 50 && violations.Count == 0; seed++)
        {
            violations.AddRange(await RunToTheEndAsync(new SimulatedWorld(seed) { Broken = fault }, deaths: 30));
        }

        Assert.Contains(violations, violation => violation.Contains(seen, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Mount the repository.")]
    [InlineData("Run Mount-PgBackRestRepository. Do not run Reset-PatroniMember.")]
    public async Task The_wording_of_a_remedy_does_not_change_what_the_lock_admits(string remedy)
    {
        var world = new SimulatedWorld(1);
        var runbook = new FailingRunbook(world, "step-2") { Remedy = remedy };
        var executor = new RunExecutor(runbook.Work, RunHistory.Begin(Plan("one", 3)), world, world, _ => { });

        await Assert.ThrowsAsync<DrException>(() => executor.RunAsync(null, CancellationToken.None));

        Assert.Equal([RepairCmdlets.Mount], world.Admitted);
    }

    [Fact]
    public async Task A_step_that_fails_stops_the_run_keeps_the_lock_and_tells_how_every_step_stands()
    {
        var world = new SimulatedWorld(1);
        var plan = Plan("one", 3);
        var runbook = new FailingRunbook(world, "step-2");

        var error = await Assert.ThrowsAsync<DrException>(
            () => new RunExecutor(runbook.Work, RunHistory.Begin(plan), world, world, _ => { }).RunAsync(
                null, CancellationToken.None));

        Assert.Equal(("StepFailed", "node-2"), (error.Id, error.Node));
        Assert.Contains("it cannot be", error.Message, StringComparison.Ordinal);
        Assert.Contains("1 of 3 steps are done.", error.Message, StringComparison.Ordinal);
        Assert.Contains(
            "\n  node-1: 1 of 1 steps done, the last one done: Do step 1\n  node-2: 0 of 1 steps done, "
                + "the last one begun: Do step 2",
            error.Message,
            StringComparison.Ordinal);
        Assert.DoesNotContain("node-3", error.Message, StringComparison.Ordinal);
        Assert.Contains("Resume-DrRun one", error.Message, StringComparison.Ordinal);
        Assert.Equal("one", world.Holder);
        Assert.Equal(["Mount-PgBackRestRepository"], world.Admitted);
        Assert.False(world.IsDone("step-3"));
        var run = world.Journal(fromElsewhere: false)!.Describe();
        Assert.Equal((DrRunStatus.Failed, 1, "step-2"), (run.Status, run.Done, run.At!.Step));

        // The cause is mended: the same run goes on, and is at its end.
        var resumed = await new RunExecutor(world.Work, world.Journal(fromElsewhere: true)!, world, world, _ => { })
            .RunAsync(null, CancellationToken.None);

        Assert.Equal((DrRunStatus.Succeeded, 3, null), (resumed.Status, resumed.Done, resumed.At?.Step));
        Assert.Empty(world.Violations);
        Assert.Null(world.Holder);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_failed_run_offers_the_undo_only_if_its_recovery_has_one(bool hasUndo)
    {
        var world = new SimulatedWorld(1);
        var history = RunHistory.Begin(Plan("one", 3) with
        {
            Request = hasUndo ? new EtcdRestoreRequest("etcd.db", false) : new ClusterRestoreRequest(null, null),
        });
        var executor = new RunExecutor(new FailingRunbook(world, "step-2").Work, history, world, world, _ => { });

        var error = await Assert.ThrowsAsync<DrException>(() => executor.RunAsync(null, CancellationToken.None));

        Assert.Equal(hasUndo, error.Message.Contains("Undo-DrRun one", StringComparison.Ordinal));
        Assert.Equal(hasUndo, history.Describe().CanUndo);
    }

    // A standby that lost its power kept the service down on the lab: neither going on nor going
    // back worked without it.
    [Theory]
    [InlineData(DrErrorKind.Unreachable, "NodeUnreachable")]
    [InlineData(DrErrorKind.Timeout, "NodeTimedOut")]
    public async Task A_node_that_may_come_later_keeps_the_run_from_nothing_else(DrErrorKind kind, string id)
    {
        var world = new SimulatedWorld(1);
        var steps = Plan("one", 3).Steps.Cast<SimulatedStep>().ToList();
        var plan = Plan("one", 3) with
        {
            Steps = [steps[0], steps[1] with { MayWait = true }, steps[2] with { After = null }],
        };
        var runbook = new FailingRunbook(world, "step-2", kind, id);

        var executor = new RunExecutor(runbook.Work, RunHistory.Begin(plan), world, world, _ => { });
        var error = await Assert.ThrowsAsync<DrException>(() => executor.RunAsync(null, CancellationToken.None));

        Assert.Equal(("StepFailed", "node-2"), (error.Id, error.Node));
        Assert.True(world.IsDone("step-3"));
        Assert.Equal("one", world.Holder);

        var history = world.Journal(fromElsewhere: false)!;
        var resumed = await new RunExecutor(world.Work, history, world, world, _ => { }).RunAsync(
            null, CancellationToken.None);

        Assert.Equal((DrRunStatus.Succeeded, 3), (resumed.Status, resumed.Done));
    }

    [Fact]
    public async Task A_node_that_may_come_later_is_not_blamed_for_another_one()
    {
        var world = new SimulatedWorld(1);
        var steps = Plan("one", 3).Steps.Cast<SimulatedStep>().ToList();
        var plan = Plan("one", 3) with { Steps = [steps[0] with { MayWait = true }, steps[1], steps[2]] };
        var runbook = new FailingRunbook(world, "step-1", DrErrorKind.Unreachable);

        var executor = new RunExecutor(runbook.Work, RunHistory.Begin(plan), world, world, _ => { });
        await Assert.ThrowsAsync<DrException>(() => executor.RunAsync(null, CancellationToken.None));

        Assert.False(world.IsDone("step-2"));
    }

    [Fact]
    public async Task A_check_that_takes_too_long_is_repeated()
    {
        var world = new SimulatedWorld(1);
        var executor = new RunExecutor(
            step => new SlowFirstLook(world.Work(step)), RunHistory.Begin(Plan("one", 1)), world, world, _ => { });

        var time = new TestTime();
        var running = executor.RunAsync(null, CancellationToken.None);
        await time.PassAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(DrRunStatus.Succeeded, (await running).Status);
    }

    [Fact]
    public async Task What_is_done_already_is_not_done_again_and_is_reported_as_done()
    {
        var world = new SimulatedWorld(1);
        await new RunExecutor(world.Work, RunHistory.Begin(Plan("one", 3)), world, world, _ => { }).RunAsync(
            null, CancellationToken.None);

        var run = await new RunExecutor(world.Work, RunHistory.Begin(Plan("two", 3)), world, world, _ => { }).RunAsync(
            null, CancellationToken.None);

        Assert.All(run.Steps, step => Assert.Equal(DrStepStatus.AlreadyDone, step.Status));
        Assert.Empty(world.Violations);
    }

    [Fact]
    public async Task Ctrl_C_between_two_steps_is_written_down_and_resumed()
    {
        var world = new SimulatedWorld(1);
        using var stop = new CancellationTokenSource();
        var executor = new RunExecutor(world.Work, RunHistory.Begin(Plan("one", 3)), world, world, step =>
        {
            if (step is { Number: 2, Status: DrStepStatus.Done })
            {
                stop.Cancel();
            }
        });

        var stopped = await Assert.ThrowsAsync<RunStoppedException>(() => executor.RunAsync(null, stop.Token));

        Assert.Matches(@"^The run was stopped .*\n.*lock.*\n  to resume: +Resume-DrRun one\n", stopped.Message);
        Assert.DoesNotMatch("failed|cause", stopped.Message);
        Assert.False(world.IsDone("step-3"));
        var run = await new RunExecutor(world.Work, world.Journal(fromElsewhere: false)!, world, world, _ => { })
            .RunAsync(null, CancellationToken.None);
        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        Assert.Empty(world.Violations);
    }

    [Fact]
    public async Task A_refusal_in_a_run_that_has_changed_something_does_not_say_that_nothing_was_changed()
    {
        var world = new SimulatedWorld(1);
        var call = new PatroniCall(HttpMethod.Patch, "config", "Trying", null, TimeSpan.FromSeconds(1));
        var refusal = PatroniRefusals.From(LocalNode.Here(), call, new PatroniAnswer(400, "Bad Request"));
        var history = RunHistory.Begin(Plan("one", 3));
        var executor = new RunExecutor(
            new FailingRunbook(world, "step-2") { Failure = refusal }.Work, history, world, world, _ => { });

        var error = await Assert.ThrowsAsync<DrException>(() => executor.RunAsync(null, CancellationToken.None));

        Assert.Contains("Patroni rejected the request", error.Message, StringComparison.Ordinal);
        Assert.All(
            history.Lines.Select(line => line.Detail ?? "").Append(error.ForUser(hasChanged: false).Message),
            text => Assert.DoesNotContain("was changed", text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_run_that_ends_before_anything_in_use_was_changed_releases_the_lock_and_is_not_resumed(
        bool isStopped)
    {
        var world = new SimulatedWorld(1);
        var plan = Plan("one", 3);
        plan = plan with { Steps = [.. plan.Steps.Select((step, index) => step with { Preparatory = index < 2 })] };
        using var stop = new CancellationTokenSource();
        var executor = new RunExecutor(
            isStopped ? world.Work : new FailingRunbook(world, "step-2").Work,
            RunHistory.Begin(plan),
            world,
            world,
            step =>
            {
                if (isStopped && step is { Number: 2, Status: DrStepStatus.Done })
                {
                    stop.Cancel();
                }
            });

        var error = await Assert.ThrowsAnyAsync<Exception>(() => executor.RunAsync(null, stop.Token));

        var told = (DrException)(isStopped ? error.InnerException! : error);
        Assert.Matches(
            "The lock is released. .* Nothing that is in use was changed.$", told.ForUser(hasChanged: false).Message);
        Assert.DoesNotContain("DrRun", error.Message, StringComparison.Ordinal);
        Assert.Null(world.Holder);
        Assert.Equal(DrRunStatus.Abandoned, world.Journal(fromElsewhere: true)!.Describe().Status);
    }

    [Fact]
    public void A_line_that_was_cut_while_it_was_written_is_left_out_and_other_damage_is_an_error()
    {
        var line = new JournalLine
        {
            Run = "r",
            Number = 1,
            At = DateTimeOffset.UnixEpoch,
            Event = JournalEvent.Taken,
            Operator = "o",
        }.ToJson();

        Assert.Single(JournalLine.ReadAll($"{line}\n{line[..20]}"));
        Assert.Single(JournalLine.ReadAll($"{line}\n{line[..20]}\n"));
        Assert.All(
            Enumerable.Range(0, line.Length),
            length => Assert.Equal(2, JournalLine.ReadAll($"{line}\n{line[..length]}\n{line}\n").Count));
        Assert.Throws<InvalidDataException>(() => JournalLine.ReadAll($"{line}\n{line[20..]}\n{line}\n"));
        Assert.Throws<InvalidDataException>(() => JournalLine.ReadAll($"{line}\n{{}}\n{line}\n"));
    }

    private static async Task KillAndResumeAsync(int seeds)
    {
        for (var seed = 0; seed < seeds; seed++)
        {
            var violations = await RunToTheEndAsync(new SimulatedWorld(seed), deaths: 4);
            Assert.True(violations.Count == 0, $"seed {seed}: {string.Join("; ", violations)}");
        }
    }

    // The process dies some times, at a point that is drawn; then it is resumed, here or elsewhere. Another operator
    // tries his own run in between.
    private static async Task<IReadOnlyList<string>> RunToTheEndAsync(SimulatedWorld world, int deaths)
    {
        var plan = Plan("one", 2 + world.DrawPoints(6));
        for (var attempt = 0; ; attempt++)
        {
            world.DieAfter(attempt < deaths ? world.DrawPoints(25) : int.MaxValue);
            var history = world.Journal(world.DrawElsewhere()) ?? RunHistory.Begin(plan);
            try
            {
                var run = await new RunExecutor(world.Work, history, world, world, _ => { }).RunAsync(
                    null, CancellationToken.None);
                if (run.Status != DrRunStatus.Succeeded || run.At is not null || world.Holder is not null)
                {
                    world.Violations.Add(
                        $"it ended as {run.Status} at {run.At?.Step}, and {world.Holder} holds the lock");
                }

                return world.Violations;
            }
            catch (SimulatedWorld.ProcessDiedException)
            {
                await TryAnotherAsync(world);
            }
            catch (DrException) when (world.Broken != SimulatedWorld.Fault.None)
            {
                return world.Violations;
            }
        }
    }

    private static async Task TryAnotherAsync(SimulatedWorld world)
    {
        if (world.Holder is null)
        {
            return;
        }

        world.DieAfter(int.MaxValue);
        try
        {
            await new RunExecutor(
                world.Work, RunHistory.Begin(Plan("two", 2, "other-")), new Nowhere(), world, _ => { })
                .RunAsync(null, CancellationToken.None);
        }
        catch (DrException busy) when (busy.Kind == DrErrorKind.Busy)
        {
        }
    }

    internal static DrPlan Plan(string run, int steps, string prefix = "step-") => new()
    {
        Id = run,
        Runbook = "Simulated",
        Title = "A simulated run",
        Deployment = "lab",
        CreatedAt = DateTimeOffset.UnixEpoch,
        CreatedBy = "someone@somewhere",
        ModuleVersion = "0",
        Steps = [.. Enumerable.Range(1, steps).Select(number => new SimulatedStep
        {
            Id = $"{prefix}{number}",
            Node = $"node-{number}",
            What = $"Do step {number}",
            Why = "For the test.",
            Destructive = true,
            Proof = "It was done.",
            Undo = "None.",
            TimeLimit = TimeSpan.FromMinutes(1),
            Run = run,
            After = number == 1 ? null : $"{prefix}{number - 1}",
        })],
    };

    private sealed class Nowhere : IJournalCopies
    {
        public Task WriteAsync(JournalLine line, string? node, CancellationToken cancellation) => Task.CompletedTask;
    }

    /// <summary>Work whose first look times out.</summary>
    private sealed class SlowFirstLook(IStepWork work) : IStepWork
    {
        private bool _isFirst = true;

        public Task<StepState> LookAsync(CancellationToken cancellation)
        {
            if (!_isFirst)
            {
                return work.LookAsync(cancellation);
            }

            _isFirst = false;
            throw DrException.Of(DrErrorKind.Timeout, "node-1", "Looking", "no answer", "Wait.");
        }

        public Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
            work.DoAsync(messages, cancellation);
    }

    private sealed class FailingRunbook(
        SimulatedWorld world, string failing, DrErrorKind kind = DrErrorKind.DiskFull, string id = "DoAsync")
        : IStepWork
    {
        public string Remedy { get; init; } = "Run Mount-PgBackRestRepository.";

        public DrException? Failure { get; init; }

        public IStepWork Work(DrPlanStep step) => step.Id == failing ? this : world.Work(step);

        public Task<StepState> LookAsync(CancellationToken cancellation) =>
            Task.FromResult(StepState.NotDone("it is not done"));

        public Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
            throw Failure ?? DrException.Of(kind, "node-2", "Doing it", "it cannot be", Remedy, id: id)
                .Advising(RepairCmdlets.Mount);
    }
}
