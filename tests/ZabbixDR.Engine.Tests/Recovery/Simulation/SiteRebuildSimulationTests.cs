using ZabbixDR.Engine.Recovery.Site;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Restore-DrSite rebuilds site B on new hosts, while site A serves.</summary>
[Trait("Category", "Slow")]
public sealed class SiteRebuildSimulationTests : PlanSimulation
{
    private static readonly string[] s_lost = ["etcd-2", "pg-b", "zbx-2"];

    [Fact]
    public Task A_replica_that_starts_on_the_data_of_its_package_is_caught() => RequireViolationWithoutAsync(
        step => step is MoveDataAside { Node: "pg-b" }, "Patroni was started on pg-b on the data of its package");

    [Fact]
    public async Task A_kernel_setting_and_a_service_that_fail_are_named_and_their_steps_are_not_done()
    {
        var world = Create(0);
        world.Node("pg-b").IsKernelReadOnly = true;

        var run = await new SimulatedRuns(world).LiveAsync(await PlanAsync(world), int.MaxValue);

        Assert.Equal(DrRunStatus.Succeeded, run?.Status);
        Assert.Equal(
            [
                "kernel settings not in effect (net.ipv4.ip_nonlocal_bind is 0 instead of 1)",
                "haproxy.service is not running (cannot bind socket)",
            ],
            run!.Steps.Where(step => step.Status == DrStepStatus.Incomplete).Select(step => step.Detail));
        Assert.Equal(run.Steps.Count - 2, run.Done);
    }

    [Fact]
    public async Task A_firewall_that_locks_the_module_out_is_rolled_back_and_named()
    {
        var world = Create(0);
        world.Node("pg-b").FirewallLocksOut = true;

        var run = await new SimulatedRuns(world).LiveAsync(await PlanAsync(world), int.MaxValue);

        var step = Assert.Single(run!.Steps, step => step.Status == DrStepStatus.Incomplete);
        Assert.StartsWith("firewall not in effect (rolled back", step.Detail, StringComparison.Ordinal);
        Assert.True(world.Node("pg-b").Units[SimulatedSettings.Firewall] is { IsActive: false, IsEnabled: false });
    }

    private protected override SimulatedDeployment Create(int seed)
    {
        var world = SimulatedDeployment.WithZabbix(seed, reboots: true);
        world.ReplaceHosts(s_lost);
        return world;
    }

    private protected override Task<DrPlan> PlanAsync(SimulatedDeployment world)
    {
        var nodes = world.Session.Nodes;
        HostToRebuild[] hosts =
        [
            new(nodes.Get("etcd-2"))
            {
                Member = SimulatedPlans.Member(nodes.Get("etcd-2"), Run),
                Files = SimulatedPlans.Files(nodes.Get("etcd-2")),
            },
            new(nodes.Get("pg-b"))
            {
                Server = SimulatedPlans.Server(nodes.Get("pg-b"), Run),
                HasOldData = true,
                Services = [SimulatedSettings.Firewall, SimulatedHosts.Pooler, SimulatedSettings.LoadBalancer],
                Settings = SimulatedSettings.All,
            },
            new(nodes.Get("zbx-2"))
            {
                ZabbixUnit = SimulatedZabbix.Unit,
                Zabbix = new StartedZabbix("zbx-2", "zbx-2", DateTimeOffset.UnixEpoch),
            },
        ];
        var site = new SiteToRebuild(hosts)
        {
            Voters = ["etcd-1", "etcd-3"],
            LostMembers = [AdvisedPlans.Listed(world.Etcd.Serving!, "etcd-2")],
            InitialCluster = "etcd-1=https://etcd-1:2380,etcd-3=https://etcd-3:2380",
            JoinLimit = TimeSpan.FromMinutes(10),
            Primary = nodes.Get("pg-a"),
            IsSynchronous = true,
            UnfitBackup = SimulatedPlans.Set,
        };
        var request = new SiteRestoreRequest(new Dictionary<string, string>());
        return Task.FromResult(SimulatedPlans.Plan(
            world.Session, Run, request, "Rebuild site B", SiteRestorePlan.Steps(world.Session, Run, site)));
    }

    private protected override void Verify(SimulatedDeployment world)
    {
        Assert.Equal(("old", 3), (world.Etcd.Serving?.Cluster, world.Etcd.Voters(world.Etcd.Serving!).Count()));
        Assert.Equal(["pg-a"], world.Patroni.Primaries);
        Assert.Equal("pg-b", world.Patroni.Synchronous?.Name);
        Assert.Equal("zbx-1", world.Zabbix.Active?.Name);
        Assert.Equal("new", world.Node("etcd-2").Files.Text("/etc/default/etcd"));
        Assert.True(world.Repository.HasBackup);
        Assert.True(SimulatedSettings.AreInEffect(world.Node("pg-b")));
        SimulatedHosts.RequireInService(world);
    }
}
