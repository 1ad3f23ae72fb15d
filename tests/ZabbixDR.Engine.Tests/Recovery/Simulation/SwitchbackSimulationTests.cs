using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Switchback;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Invoke-DrSwitchback moves the primary and the active Zabbix server from site A to site B.</summary>
[Trait("Category", "Slow")]
public sealed class SwitchbackSimulationTests : PlanSimulation
{
    [Fact]
    public Task A_failback_that_does_not_wait_for_a_synchronous_standby_is_caught() =>
        RequireViolationWithoutAsync(step => step is WaitForSyncStandby, "without a synchronous standby");

    // Without the switchover, the roles are as after a failover that has reversed it.
    [Fact]
    public async Task A_run_does_not_wait_for_a_standby_that_is_the_primary()
    {
        var world = Create(0);
        var plan = await PlanAsync(world);
        plan = plan with { Steps = [.. plan.Steps.Where(step => step is not SwitchPrimary)] };

        var error = await Assert.ThrowsAsync<DrException>(() => new SimulatedRuns(world).LiveAsync(plan, int.MaxValue));

        Assert.Contains("it is the primary now, and pg-b is a standby", error.Message, StringComparison.Ordinal);
        Assert.Contains("Invoke-PatroniSwitchover -Candidate pg-b", error.Message, StringComparison.Ordinal);
        Assert.Equal("1 Invoke-PatroniSwitchover", world.Node("pg-a").Files.Text($"{GuardedNode.Folder}/advice"));
    }

    private protected override SimulatedDeployment Create(int seed) => SimulatedDeployment.WithZabbix(seed);

    private protected override Task<DrPlan> PlanAsync(SimulatedDeployment world) => PlanFailbackAsync(world);

    internal static async Task<DrPlan> PlanFailbackAsync(SimulatedDeployment world)
    {
        var cluster = await world.Session.Patroni.GetClusterAsync(CancellationToken.None);
        var request = new SwitchbackRequest("B", TimeSpan.FromHours(1));
        var switchover = await SwitchPatroniOver.PrepareAsync(world.Session, "pg-b", CancellationToken.None);
        var facts = new SwitchbackFacts([], cluster, world.Patroni.Settings, (switchover, null));
        var steps = SwitchbackPlan.Steps(world.Session, request.To, facts, request.TimeLimit, Run);
        return SimulatedPlans.Plan(world.Session, Run, request, "Fail back", [.. steps]);
    }

    private protected override void Verify(SimulatedDeployment world)
    {
        Assert.Equal(["pg-b"], world.Patroni.Primaries);
        Assert.Equal("pg-a", world.Patroni.Synchronous?.Name);
        Assert.Equal("zbx-2", world.Zabbix.Active?.Name);
        Assert.All(world.Zabbix.Servers, server => Assert.True(server.Units[SimulatedZabbix.Unit].IsActive));
    }
}
