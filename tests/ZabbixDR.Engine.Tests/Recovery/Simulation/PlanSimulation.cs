namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// The tests of each plan: its run crashes anywhere, is resumed, and ends like a run that nobody interrupts.
/// </summary>
public abstract class PlanSimulation
{
    protected const string Run = "one";

    private const int Seeds = 16;

    [Fact]
    public async Task A_run_that_crashes_at_any_one_point_is_resumed()
    {
        var whole = await RunUninterruptedAsync();
        await Parallel.ForEachAsync(PointsOfDeath.Of(whole.Points, await FirstPointAsync()), async (point, _) =>
        {
            var world = Create(point);
            Require(world, await CrashOnceAsync(world, await PlanAsync(world), point), whole.End, $"point {point}");
        });
    }

    [Fact]
    public Task A_run_survives_several_crashes_reboots_and_other_operators() => CrashRepeatedlyAsync(Seeds);

    [Fact]
    [Trait("Category", "Extended")]
    public Task A_run_survives_the_crashes_of_many_more_seeds() => CrashRepeatedlyAsync(Repeats.ExtendedSeeds);

    /// <summary>The deployment before the run.</summary>
    private protected abstract SimulatedDeployment Create(int seed);

    private protected abstract Task<DrPlan> PlanAsync(SimulatedDeployment world);

    /// <summary>Asserts what the run was for.</summary>
    private protected abstract void Verify(SimulatedDeployment world);

    /// <summary>The crash points before this one belong to another simulation.</summary>
    private protected virtual Task<int> FirstPointAsync() => Task.FromResult(0);

    private protected static async Task<DrRun> CrashOnceAsync(SimulatedDeployment world, DrPlan plan, int point)
    {
        var runs = new SimulatedRuns(world);
        return (await runs.LiveAsync(plan, point) ?? await runs.LiveAsync(plan, int.MaxValue))!;
    }

    private protected async Task<(int Points, string End)> RunUninterruptedAsync()
    {
        var world = Create(0);
        var run = await new SimulatedRuns(world).LiveAsync(await PlanAsync(world), int.MaxValue);
        var points = world.Life.Points;
        Require(world, run, end: null, "uninterrupted");
        return (points, world.Describe());
    }

    /// <summary>Shows that the simulation can fail: without some steps, it reports a violation.</summary>
    private protected async Task RequireViolationWithoutAsync(Func<DrPlanStep, bool> isLeftOut, string violation)
    {
        var world = Create(0);
        var plan = await PlanAsync(world);

        await new SimulatedRuns(world).LiveAsync(
            plan with { Steps = [.. plan.Steps.Where(step => !isLeftOut(step))] }, int.MaxValue);

        Assert.Contains(violation, string.Join("; ", world.Violations), StringComparison.Ordinal);
    }

    private async Task CrashRepeatedlyAsync(int seeds)
    {
        var whole = await RunUninterruptedAsync();
        await Parallel.ForAsync(0, seeds, async (seed, _) =>
        {
            var world = Create(seed);
            var run = await new SimulatedRuns(world).LiveAndDieAsync(await PlanAsync(world), whole.Points);
            Require(world, run, whole.End, $"seed {seed}");
        });
    }

    private void Require(SimulatedDeployment world, DrRun? run, string? end, string which)
    {
        var failure = Record.Exception(() =>
        {
            world.Settle();
            Assert.Empty(world.Violations);
            Assert.Equal((DrRunStatus.Succeeded, null), (run?.Status, run?.At));
            Assert.All(world.Nodes, node => Assert.Null(SimulatedLock.Owner(node)));
            Verify(world);
            Assert.Equal(end ?? world.Describe(), world.Describe());
        });
        if (failure is not null)
        {
            Assert.Fail($"{which}: {string.Join("; ", world.Violations)}\n{failure.Message}\n{world.Describe()}");
        }
    }
}
