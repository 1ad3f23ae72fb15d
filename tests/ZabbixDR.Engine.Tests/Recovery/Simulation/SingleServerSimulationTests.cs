using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>A point-in-time recovery of a single server, beside the data in use, and its rollback.</summary>
[Trait("Category", "Slow")]
public class SingleServerSimulationTests : PlanSimulation
{
    private const int Seeds = 24;

    private protected virtual PointInTimeRequest Request => SimulatedPlans.PointInTime;

    [Fact]
    public Task Without_its_step_the_server_would_run_with_the_settings_of_the_backup() =>
        RequireViolationWithoutAsync(step => step is CarrySettings, "the settings of the backup");

    [Fact]
    public async Task A_run_that_is_interrupted_is_rolled_back_to_the_old_data()
    {
        var (points, _) = await RunUninterruptedAsync();
        var back = 0;
        await Parallel.ForAsync(0, Seeds, async (seed, _) =>
        {
            var world = Create(seed);
            var (runs, recovery) = (new SimulatedRuns(world), await PlanAsync(world));
            await runs.LiveAsync(recovery, points * seed / Seeds);
            var (plan, refusal) = await DrException.TryAsync(() => runs.PlanUndoAsync(recovery));
            if (plan is null)
            {
                Assert.True(refusal is null || (Request.InPlace && refusal.Id == "OldDataOverwritten"), refusal?.Id);
                return;
            }

            Interlocked.Increment(ref back);
            var run = await runs.LiveAndDieAsync(plan, points / 2);

            world.Settle();
            Assert.Empty(world.Violations);
            Assert.Equal(DrRunStatus.Succeeded, run.Status);
            Assert.Equal("old on pg-a, timeline 1", SimulatedPostgres.In(world.Node("pg-a"))?.Describe());
            RequireService(world);
        });

        Assert.InRange(back, 2, Seeds);
    }

    [Fact]
    public async Task The_rollback_does_not_wait_for_a_server_that_was_down_before_the_run()
    {
        var world = Create(seed: 1);
        var recovery = SimulatedPlans.Recovery(world, Run, Request with { Node = "pg-a", InPlace = false });
        var (runs, (points, _)) = (new SimulatedRuns(world), await RunUninterruptedAsync());
        await runs.LiveAsync(recovery, points / 2);

        var undo = await runs.PlanUndoAsync(recovery);

        Assert.DoesNotContain(undo!.Steps, step => step is WaitForServer);
        var run = await runs.LiveAndDieAsync(undo, points / 2);
        Assert.Empty(world.Violations);
        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        Assert.DoesNotContain(world.Nodes.SelectMany(node => node.Units.Values), unit => unit.IsFenced);
    }

    private protected override SimulatedDeployment Create(int seed) =>
        new(seed, topology: SimulatedTopology.SingleServer)
        {
            Restarts = true,
            RestartsFenced = true,
            MayOverwrite = Request.InPlace,
        };

    private protected override Task<DrPlan> PlanAsync(SimulatedDeployment world) =>
        Task.FromResult(SimulatedPlans.Recovery(world, Run, Request));

    private protected override void Verify(SimulatedDeployment world)
    {
        var node = world.Node("pg-a");
        Assert.True(SimulatedPostgres.In(node) is { IsRecovered: true, Timeline: 2 });
        Assert.Equal(
            Request.Target.Kind == RecoveryTargetKind.Latest,
            node.Files.Has($"{SimulatedPostgres.Directory}/{SimulatedSingleServer.LastWal}"));
        Assert.False(node.Files.Has($"{SimulatedPostgres.Directory}.zabbixdr-saved"));
        RequireService(world);
    }

    private static void RequireService(SimulatedDeployment world)
    {
        Assert.Equal(["pg-a"], world.Patroni.Primaries);
        Assert.Equal(SimulatedSingleServer.Automatic, world.Node("pg-a").Files.Text(SimulatedSingleServer.StartConf));
        Assert.All(
            world.Nodes.SelectMany(node => node.Units.Values),
            unit => Assert.Equal((true, false), (unit.IsActive, unit.IsFenced)));
    }
}

/// <summary>The same to the latest state, which needs the WAL that is not archived.</summary>
public sealed class SingleServerLatestSimulationTests : SingleServerSimulationTests
{
    private protected override PointInTimeRequest Request => base.Request with { Target = RecoveryTarget.Latest };
}

/// <summary>The same over the data in use, which has the only copy of that WAL and of the settings.</summary>
public sealed class SingleServerInPlaceSimulationTests : SingleServerSimulationTests
{
    private protected override PointInTimeRequest Request =>
        base.Request with { Target = RecoveryTarget.Latest, InPlace = true };
}
