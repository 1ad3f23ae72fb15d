using System.Collections.Concurrent;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>A second fault meets a recovery in one of its phases, and the operator types only the advice.</summary>
[Trait("Category", "Slow")]
public sealed class SecondFaultSimulationTests
{
    private const string Run = "one";

    // It shares no factor with the number of nodes or faults, so the sample has all of them.
    private const int SampleStep = 11;

    private enum Fault
    {
        LostAndBack,
        LostForGood,
        DiskFull,
    }

    public static TheoryData<string> Recoveries =>
    [
        "point-in-time", "stop-first", "in-place", "etcd-restore", "etcd-fresh", "quorum", "failover", "switchback",
        "site", "cluster", "configuration", "foreign-timeline",
    ];

    [Theory]
    [MemberData(nameof(Recoveries))]
    public Task The_advice_leads_back_to_service_in_a_sample_of_the_cases(string recovery) =>
        RunAsync(recovery, SampleStep);

    [Theory]
    [MemberData(nameof(Recoveries))]
    [Trait("Category", "Extended")]
    public Task The_advice_leads_back_to_service_from_each_phase_node_and_fault(string recovery) =>
        RunAsync(recovery, 1);

    [Theory]
    [MemberData(nameof(Recoveries))]
    [Trait("Category", "Extended")]
    public async Task The_advice_leads_back_to_service_from_each_step_at_which_a_run_is_abandoned(string recovery)
    {
        var plan = await PrepareAsync(SimulatedOperator.CreateWorld(0), recovery);
        var failures = await Task.WhenAll(plan.Steps.Select(step => AbandonAsync(recovery, step.Id)));

        Assert.True(failures.All(failure => failure is null), string.Join('\n', failures.OfType<string>()));
    }

    [Theory]
    [InlineData("etcd-restore", "swap-etcd-2", "Restore-EtcdSnapshot '/")]
    [InlineData("etcd-fresh", "swap-etcd-2", "Restore-EtcdSnapshot -Fresh")]
    [InlineData("quorum", "join-etcd-1", "Remove-EtcdMember")]
    [InlineData("cluster", "services-pg-a", "Restore-DrSite -Node zbx-1")]
    public async Task What_an_abandoned_run_has_half_done_is_done_again(string recovery, string step, string next) =>
        Assert.Null(await AbandonAsync(recovery, step, $"PS> {next}"));

    [Fact]
    public async Task A_host_that_is_lost_while_its_firewall_starts_is_reported_as_unreachable()
    {
        var world = SimulatedOperator.CreateWorld(0);
        var user = new SimulatedOperator(world);
        var plan = await PrepareAsync(world, "cluster");
        world.Node("pg-b").IsLostAtNewLogin = true;

        var failure = await user.StartAsync(plan);

        Assert.Contains("nothing answers", failure?.Message, StringComparison.Ordinal);
        world.Node("pg-b").PowerOn();
        await user.FollowAdviceAsync();
        Assert.True(SimulatedSettings.AreInEffect(world.Node("pg-b")), string.Join('\n', user.Transcript));
    }

    private static async Task<string?> AbandonAsync(string recovery, string step, string typed = "")
    {
        var world = SimulatedOperator.CreateWorld(0);
        var user = new SimulatedOperator(world);
        var failure = await Record.ExceptionAsync(async () =>
        {
            var plan = await PrepareAsync(world, recovery);
            await user.StartAsync(plan, step, () => world.Life.EndAfter(1));
            await user.AskAsync();
            await user.TypeAsync($"Stop-DrRun {plan.Id}");
            await user.FollowAdviceAsync();
            Assert.Contains(user.Transcript, line => line.StartsWith(typed, StringComparison.Ordinal));
        });
        return failure is null ? null : $"{step}: {failure.Message}\n  {string.Join("\n  ", user.Transcript)}";
    }

    private static async Task RunAsync(string recovery, int step)
    {
        var sample = SimulatedOperator.CreateWorld(0);
        var cases = from phase in PlanSummary.Of(await PrepareAsync(sample, recovery)).Phases
                    from at in new[] { phase.Steps[0].Id, phase.Steps[phase.Steps.Count * 2 / 3].Id }.Distinct()
                    from node in sample.Nodes
                    from fault in Enum.GetValues<Fault>()
                    select (Step: at, Node: node.Name, Fault: fault);
        var failures = new ConcurrentBag<string>();

        // A step on a lost host pauses before its last attempt, in real time.
        var many = new ParallelOptions { MaxDegreeOfParallelism = 6 };
        await Parallel.ForEachAsync(cases.Index().Where(one => one.Index % step == 0), many, async (one, _) =>
        {
            var world = SimulatedOperator.CreateWorld(one.Index);
            var user = new SimulatedOperator(world) { Replaces = one.Item.Fault == Fault.LostForGood };
            if (await Record.ExceptionAsync(() => RunAsync(world, user, recovery, one.Item)) is { } failure)
            {
                failures.Add($"{recovery} {one.Item}: {failure.Message}\n  {string.Join("\n  ", user.Transcript)}");
            }
        });

        Assert.True(failures.IsEmpty, string.Join('\n', failures));
    }

    private static async Task RunAsync(
        SimulatedDeployment world, SimulatedOperator user, string recovery, (string Step, string Node, Fault Fault) at)
    {
        var node = world.Node(at.Node);
        Action fault = at.Fault == Fault.DiskFull ? () => node.IsDiskFull = true : node.PowerOff;
        await user.StartAsync(await PrepareAsync(world, recovery), at.Step, fault);
        Assert.True(node.IsOff || node.IsDiskFull, "the run has not come to that step");

        await user.FollowAdviceAsync();

        // Restore-DrCluster begins again only with all hosts of the topology.
        Assert.False(user.NeededLostHost && (recovery, at.Node) != ("cluster", "pg-a"), "no service without the host");
    }

    internal static async Task<DrPlan> PrepareAsync(SimulatedDeployment world, string recovery)
    {
        var request = SimulatedPlans.PointInTime with { StopFirst = recovery == "stop-first" };
        string[] site = ["etcd-2", "pg-b", "zbx-2"];
        switch (recovery)
        {
            case "etcd-restore":
                return SimulatedPlans.Restore(world, Run);
            case "etcd-fresh":
                world.Node("pg-a").Files.Write(
                    $"{SimulatedPostgres.Directory}/patroni.dynamic.json", SimulatedPatroni.Configuration);
                return SimulatedPlans.Fresh(world, Run);
            case "quorum" or "failover":
                world.LoseQuorum();
                return recovery == "quorum" ? SimulatedPlans.Repair(world, Run) : SimulatedPlans.Failover(world, Run);
            case "switchback":
                return await SwitchbackSimulationTests.PlanFailbackAsync(world);
            case "site":
                world.ReplaceHosts(site);
                return AdvisedPlans.Rebuild(world, Run, site);
            case "cluster":
                world.ReplaceHosts(world.Nodes.Select(node => node.Name));
                return ClusterRebuildSimulationTests.Plan(world, Run);
            case "configuration":
                world.Node(SimulatedPlans.ArchivedNode).Files.Write("/etc/default/etcd", "old");
                return SimulatedPlans.Configuration(world, Run);
            case "foreign-timeline":
                ForeignTimelineSimulationTests.AddTimeline(world);
                return await ForeignTimelineSimulationTests.PlanRemovalAsync(world);
            default:
                world.MayOverwrite = recovery == "in-place";
                var plan = SimulatedPlans.Recovery(world, Run, request with { InPlace = world.MayOverwrite });
                return plan with { Loses = "all that was committed since the target" };
        }
    }
}
