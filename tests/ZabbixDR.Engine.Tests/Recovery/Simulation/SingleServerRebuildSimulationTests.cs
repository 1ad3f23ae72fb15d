using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.Steps.Passwords;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Restore-DrCluster rebuilds a single server on a new host, whose package has created an instance.</summary>
[Trait("Category", "Slow")]
public class SingleServerRebuildSimulationTests : PlanSimulation
{
    private protected virtual bool HasFilesInData => false;

    [Fact]
    public Task Without_its_step_the_server_would_run_with_the_settings_of_the_recovery() =>
        RequireViolationWithoutAsync(step => step is CarrySettings, "the settings of the backup");

    internal static ClusterToRestore Facts(SimulatedDeployment world, bool hasFilesInData)
    {
        var server = SimulatedPlans.Server(world.Session.Nodes.Get("pg-a"), Run);
        var zabbix = SimulatedPlans.Zabbix(world);
        var path = new RecoveryPath(SimulatedPlans.Set, 1, "", NeedsMoreWal: false);
        return new ClusterToRestore(path, "", server, [], [])
        {
            Units = [(server.Node, server.Unit), .. zabbix],
            Zabbix = zabbix,
            OldData = hasFilesInData ? [] : [server],
            DataFilesAt = hasFilesInData ? SimulatedPlans.Set.StoppedAt : null,
        };
    }

    private protected override SimulatedDeployment Create(int seed)
    {
        var world = new SimulatedDeployment(seed, topology: SimulatedTopology.SingleServer)
        {
            Restarts = true,
            RestartsFenced = true,
            PackageCreatesNoData = HasFilesInData,
        };
        world.ReplaceHosts(world.Nodes.Select(node => node.Name));
        if (HasFilesInData)
        {
            world.Node("pg-a").Files.Write($"{SimulatedPostgres.Directory}/{SimulatedSingleServer.Settings}", "");
        }

        return world;
    }

    // The simulated database has no roles.
    private protected override Task<DrPlan> PlanAsync(SimulatedDeployment world)
    {
        var steps = Array.FindAll(
            ClusterRestorePlan.Steps(world.Session, Run, Facts(world, HasFilesInData)),
            step => step is not SetServicePasswords);
        var request = new ClusterRestoreRequest(null, null);
        return Task.FromResult(SimulatedPlans.Plan(world.Session, Run, request, "Rebuild all", steps));
    }

    private protected override void Verify(SimulatedDeployment world)
    {
        var node = world.Node("pg-a");
        Assert.Equal(["pg-a"], world.Patroni.Primaries);
        Assert.True(SimulatedPostgres.In(node) is { IsRecovered: true, Timeline: 2 });
        Assert.Equal(2, world.Repository.NewestTimeline);
        Assert.Equal(SimulatedSingleServer.Automatic, node.Files.Text(SimulatedSingleServer.StartConf));
        Assert.NotNull(world.Zabbix.Active);
        SimulatedHosts.RequireInService(world);
    }
}

/// <summary>The same on RHEL: the data directory has only the configuration files that were restored.</summary>
public sealed class SingleServerRhelRebuildSimulationTests : SingleServerRebuildSimulationTests
{
    private protected override bool HasFilesInData => true;
}
