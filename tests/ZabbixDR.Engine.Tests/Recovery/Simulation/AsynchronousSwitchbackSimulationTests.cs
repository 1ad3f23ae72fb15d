using System.Text.Json.Nodes;
using ZabbixDR.Engine.Recovery.Switchback;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Invoke-DrSwitchback moves the service of a cluster without synchronous mode from site A to B.</summary>
[Trait("Category", "Slow")]
public sealed class AsynchronousSwitchbackSimulationTests : PlanSimulation
{
    private const string Settings = """{"synchronous_mode_strict":true}""";

    [Fact]
    public async Task A_switchover_to_a_standby_that_is_not_made_synchronous_is_caught()
    {
        var world = Create(0);
        var plan = await PlanAsync(world);
        var unguarded = plan.Steps.OfType<SwitchPrimary>().Single() with { SyncMode = null };

        await new SimulatedRuns(world).LiveAsync(plan with { Steps = [unguarded] }, int.MaxValue);

        Assert.Contains("pg-b took over although it may lack commits", world.Violations);
    }

    [Fact]
    public async Task A_standby_that_does_not_catch_up_leaves_the_primary_and_the_settings_as_they_were()
    {
        var world = Create(0);
        var plan = await PlanAsync(world);
        var runs = new SimulatedRuns(world);
        var first = plan.Steps[0] with { TimeLimit = TimeSpan.FromMinutes(2) };
        plan = plan with { Steps = [first, .. plan.Steps.Skip(1)] };
        world.Patroni.IsStandbyBehind = true;

        await runs.LiveAsync(plan, int.MaxValue, "StepFailed");

        Assert.Equal(["pg-a"], world.Patroni.Primaries);
        Assert.Equal(Settings, world.Patroni.Settings.ToJsonString());
        world.Patroni.IsStandbyBehind = false;
        Assert.Equal(DrRunStatus.Succeeded, (await runs.LiveAsync(plan, int.MaxValue))?.Status);
        Assert.Empty(world.Violations);
    }

    private protected override SimulatedDeployment Create(int seed)
    {
        var world = SimulatedDeployment.WithZabbix(seed);
        world.Patroni.Patch(new JsonObject { ["synchronous_mode"] = null, ["synchronous_mode_strict"] = true });
        return world;
    }

    private protected override Task<DrPlan> PlanAsync(SimulatedDeployment world) =>
        SwitchbackSimulationTests.PlanFailbackAsync(world);

    private protected override void Verify(SimulatedDeployment world)
    {
        Assert.Equal(["pg-b"], world.Patroni.Primaries);
        Assert.Equal(Settings, world.Patroni.Settings.ToJsonString());
        Assert.Equal("zbx-2", world.Zabbix.Active?.Name);
    }
}
