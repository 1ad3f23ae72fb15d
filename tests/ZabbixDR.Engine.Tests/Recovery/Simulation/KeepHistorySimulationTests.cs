using ZabbixDR.Engine.Recovery.Steps.History;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Restore-PgPointInTime -KeepHistory stops Zabbix, recovers, and carries the history over.</summary>
[Trait("Category", "Slow")]
public sealed class KeepHistorySimulationTests : PlanSimulation
{
    [Theory]
    [InlineData(Breakage.None, false)]
    [InlineData(Breakage.UnfinishedCarryForgotten, true)]
    internal async Task A_crash_before_the_restart_of_Zabbix_leaves_its_cache_stale_only_if_the_carry_is_broken(
        Breakage breakage, bool isStale)
    {
        var world = SimulatedDeployment.WithZabbix(0, breakage);
        world.History.OnCarried = world.Life.End;

        await CrashOnceAsync(world, await PlanAsync(world), int.MaxValue);

        Assert.Equal((SimulatedHistory.Slices, isStale), (world.History.Carried, world.History.IsCacheStale));
    }

    private protected override SimulatedDeployment Create(int seed) => SimulatedDeployment.WithZabbix(seed);

    private protected override Task<DrPlan> PlanAsync(SimulatedDeployment world) =>
        Task.FromResult(SimulatedPlans.Recovery(world, Run, keepsHistory: true));

    // RecoverySimulationTests has the steps before the carry.
    private protected override async Task<int> FirstPointAsync()
    {
        var world = Create(0);
        var plan = await PlanAsync(world);
        var before = plan with { Steps = [.. plan.Steps.TakeWhile(step => step is not KeepHistory)] };
        await new SimulatedRuns(world).LiveAsync(before, int.MaxValue);
        return world.Life.Points * 9 / 10;
    }

    private protected override void Verify(SimulatedDeployment world)
    {
        Assert.Equal(["pg-a"], world.Patroni.Primaries);
        Assert.Equal((SimulatedHistory.Slices, false), (world.History.Carried, world.History.IsCacheStale));
        Assert.All(world.Zabbix.Servers, server => Assert.True(server.Units[SimulatedZabbix.Unit].IsActive));
    }
}
