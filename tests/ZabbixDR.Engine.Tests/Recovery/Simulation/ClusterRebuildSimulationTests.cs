using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Passwords;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Blocks;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Restore-DrCluster rebuilds the whole deployment on new hosts, from the repository.</summary>
[Trait("Category", "Slow")]
public sealed class ClusterRebuildSimulationTests : PlanSimulation
{
    [Fact]
    public Task A_replica_that_is_built_before_the_new_backup_is_caught() =>
        RequireViolationWithoutAsync(step => step is TakeFullBackup, "was built from a backup of timeline 1");

    [Fact]
    public Task A_primary_that_starts_before_etcd_requires_a_login_is_caught() =>
        RequireViolationWithoutAsync(step => step is CreateEtcdUsers, "in an etcd without authentication");

    [Fact]
    public async Task A_member_that_has_joined_is_not_reported_as_fenced()
    {
        var steps = (await PlanAsync(Create(0))).Steps.Where(step => step.Node == "etcd-1").ToList();
        IReadOnlyList<string> FencedWith(DrStepStatus join) =>
            FenceUnit.FencedBy([.. steps.Select(step => (step, step is JoinMember ? join : DrStepStatus.Done))]);

        Assert.Equal([SimulatedEtcd.Unit], FencedWith(DrStepStatus.Begun));
        Assert.Empty(FencedWith(DrStepStatus.Done));
    }

    private protected override SimulatedDeployment Create(int seed)
    {
        var world = SimulatedDeployment.WithZabbix(seed, reboots: true);
        world.ReplaceHosts(world.Nodes.Select(node => node.Name));
        return world;
    }

    private protected override Task<DrPlan> PlanAsync(SimulatedDeployment world) => Task.FromResult(Plan(world, Run));

    internal static ClusterToRestore Facts(SimulatedDeployment world, string run = Run)
    {
        var nodes = world.Session.Nodes;
        var servers = nodes.With(NodeRole.Postgres).Select(node => SimulatedPlans.Server(node, run)).ToList();
        var members = nodes.With(NodeRole.Etcd).Select(node => SimulatedPlans.Member(node, run)).ToList();
        var zabbix = SimulatedPlans.Zabbix(world);
        var path = new RecoveryPath(SimulatedPlans.Set, 1, "", NeedsMoreWal: false);
        return new ClusterToRestore(path, "", servers[0], servers[1..], members)
        {
            Units =
            [
                .. members.Select(member => (member.Node, member.Unit)),
                .. servers.Select(server => (server.Node, server.Unit)),
                .. zabbix,
            ],
            Zabbix = zabbix,
            OldData = servers,
            Services = [.. servers.Select(server => (server.Node, (IReadOnlyList<string>)[SimulatedHosts.Pooler]))],
            SystemSettings = [.. servers.Select(server => (server.Node, SimulatedSettings.All))],
            Users = new EtcdUsersToCreate("root", null, "pg-a", "/service/zabbix-cluster"),
        };
    }

    internal static DrPlan Plan(SimulatedDeployment world, string run)
    {
        // The simulated database has no roles and no items.
        var steps = Array.FindAll(
            ClusterRestorePlan.Steps(world.Session, run, Facts(world, run)),
            step => step is not (SetServicePasswords or RecordItems));
        return SimulatedPlans.Plan(world.Session, run, new ClusterRestoreRequest(null, null), "Rebuild all", steps);
    }

    private protected override void Verify(SimulatedDeployment world)
    {
        Assert.Equal(("founded", 3), (world.Etcd.Serving?.Cluster, world.Etcd.Voters(world.Etcd.Serving!).Count()));
        Assert.Equal(["pg-a"], world.Patroni.Primaries);
        Assert.All(
            world.With(NodeRole.Postgres),
            node => Assert.True(SimulatedPostgres.In(node) is { IsRecovered: true, Timeline: 3 }));
        Assert.NotNull(world.Zabbix.Active);
        Assert.All(world.With(NodeRole.Postgres), node => Assert.True(SimulatedSettings.AreInEffect(node)));
        Assert.Equal(3, world.Repository.NewestTimeline);
        SimulatedHosts.RequireInService(world);
    }
}
