namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// A restore of configuration files, and its way back, on a simulated node: the process dies anywhere, and the run is
/// resumed.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ConfigurationSimulationTests
{
    private const string Replaced = "/etc/default/etcd";
    private const string Lost = "/etc/etcd/ca.crt";
    private const int Seeds = 100;

    [Fact]
    public async Task A_restore_that_dies_at_any_one_point_ends_as_one_that_nobody_disturbs()
    {
        var whole = await UndisturbedAsync();
        await Parallel.ForEachAsync(PointsOfDeath.Of(whole.Points), async (point, _) =>
        {
            var world = World(point);
            var runs = new SimulatedRuns(world);
            var plan = SimulatedPlans.Configuration(world, "one");
            var run = await runs.LiveAsync(plan, point) ?? await runs.LiveAsync(plan, int.MaxValue);
            Require(world, run!, "new", "new", $"point {point}");
            Assert.Equal(whole.End, world.Describe());
        });
    }

    [Fact]
    public Task From_wherever_it_was_left_it_is_rolled_back() => GoBackAsync(Seeds);

    [Fact]
    [Trait("Category", "Extended")]
    public Task A_run_is_rolled_back_with_many_more_seeds() => GoBackAsync(Repeats.ExtendedSeeds);

    private static async Task GoBackAsync(int seeds)
    {
        var whole = await UndisturbedAsync();
        var back = 0;
        await Parallel.ForAsync(0, seeds, async (seed, _) =>
        {
            var world = World(seed);
            var runs = new SimulatedRuns(world);
            var restore = SimulatedPlans.Configuration(world, "one");
            await runs.LiveAsync(restore, world.Draw(whole.Points * 5 / 4));
            await runs.MeanwhileAsync(restore);
            if (await runs.PlanUndoAsync(restore) is { } plan)
            {
                Interlocked.Increment(ref back);
                Require(world, await runs.LiveAndDieAsync(plan, whole.Points / 2), "old", null, $"seed {seed}");
            }
        });

        // Else it would prove nothing.
        Assert.InRange(back, seeds / 2, seeds);
    }

    private static async Task<(int Points, string End)> UndisturbedAsync()
    {
        var world = World(0);
        var run = await new SimulatedRuns(world).LiveAsync(SimulatedPlans.Configuration(world, "one"), int.MaxValue);
        Require(world, run!, "new", "new", "undisturbed");
        return (world.Life.Points, world.Describe());
    }

    private static SimulatedDeployment World(int seed)
    {
        var world = new SimulatedDeployment(seed);
        Node(world).Files.Write(Replaced, "old");
        return world;
    }

    private static SimulatedNode Node(SimulatedDeployment world) =>
        world.Nodes.Single(node => node.Name == SimulatedPlans.ArchivedNode);

    private static void Require(SimulatedDeployment world, DrRun run, string replaced, string? lost, string which)
    {
        Assert.True(world.Violations.Count == 0, $"{which}: {string.Join("; ", world.Violations)}");
        Assert.True(
            run.Status == DrRunStatus.Succeeded && run.At is null,
            $"{which}: it ended as {run.Status} at {run.At?.Step}");
        Assert.True(world.Nodes.All(node => SimulatedLock.Owner(node) is null), $"{which}: the lock is held");
        Assert.True(
            (Node(world).Files.Text(Replaced), Node(world).Files.Text(Lost)) == (replaced, lost),
            $"{which}: other files are in place\n{world.Describe()}");
        Assert.True(Node(world).Units[SimulatedEtcd.Unit].IsActive, $"{which}: etcd is stopped");
    }
}
