namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// The failover to the site that is left, on simulated nodes: the process dies anywhere, and the run is resumed.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SiteLossSimulationTests
{
    [Fact]
    public async Task A_failover_that_dies_at_any_one_point_ends_as_one_that_nobody_disturbs()
    {
        var (points, end) = await UndisturbedAsync();
        await Parallel.ForEachAsync(PointsOfDeath.Of(points), async (point, _) =>
        {
            var world = LostQuorum(point);
            var runs = new SimulatedRuns(world);
            var plan = SimulatedPlans.Failover(world, "one");
            var run = await runs.LiveAsync(plan, point) ?? await runs.LiveAsync(plan, int.MaxValue);
            Require(world, run!, end, $"point {point}");
        });
    }

    private static SimulatedDeployment LostQuorum(int seed)
    {
        var world = new SimulatedDeployment(seed);
        world.LoseQuorum();
        return world;
    }

    private static async Task<(int Points, string End)> UndisturbedAsync()
    {
        var world = LostQuorum(0);
        var run = await new SimulatedRuns(world).LiveAsync(SimulatedPlans.Failover(world, "one"), int.MaxValue);
        Require(world, run!, world.Describe(), "undisturbed");
        return (world.Life.Points, world.Describe());
    }

    private static void Require(SimulatedDeployment world, DrRun run, string end, string which)
    {
        Assert.True(world.Violations.Count == 0, $"{which}: {string.Join("; ", world.Violations)}");
        Assert.True(run.Status == DrRunStatus.Succeeded, $"{which}: it ended as {run.Status} at {run.At?.Step}");
        Assert.Equal(["etcd-3"], world.Etcd.Serving?.Voters);
        Assert.Equal(["pg-a"], world.Patroni.Primaries);
        Assert.Equal(end, world.Describe());
    }
}
