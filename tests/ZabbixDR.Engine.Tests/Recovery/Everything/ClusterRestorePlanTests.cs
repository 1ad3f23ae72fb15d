using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;
using ZabbixDR.Engine.Tests.Recovery.Simulation;
using ZabbixDR.Engine.Tests.Runs;

namespace ZabbixDR.Engine.Tests.Recovery.Everything;

public sealed class ClusterRestorePlanTests
{
    private const string Run = "run";
    private readonly DrPlanStep[] _steps = Plan();

    [Fact]
    public void What_needs_another_node_waits_for_it()
    {
        var starts = _steps.OfType<UnfenceUnit>().Where(step => step.Unit == "patroni.service")
            .ToDictionary(step => step.Node!);
        var old = _steps.Where(step => step is FenceUnit or MoveDataAside);

        Assert.All(old, step => Assert.Contains(step.Id, Before(One<WaitForEtcd>())));
        Assert.Contains(One<StopStandaloneServer>().Id, Before(starts["pg-a"]));
        Assert.Contains(One<CreateEtcdUsers>().Id, Before(starts["pg-a"]));
        Assert.Contains(starts["pg-a"].Id, Before(One<TakeFullBackup>()));
        Assert.Contains(One<TakeFullBackup>().Id, Before(starts["pg-b"]));
    }

    [Fact]
    public void All_members_of_etcd_start_together_and_on_no_old_data()
    {
        var joins = _steps.OfType<JoinMember>().ToList();

        Assert.Equal(3, joins.Count);
        Assert.All(joins, join => Assert.Multiple(
            () => Assert.DoesNotContain(joins, other => Before(join).Contains(other.Id)),
            () => Assert.Contains($"move-aside-{join.Node}", Before(join)),
            () => Assert.All(_steps.OfType<FenceUnit>(), fence => Assert.Contains(fence.Id, Before(join)))));
    }

    [Fact]
    public void The_restore_does_not_wait_for_etcd() => Assert.DoesNotContain(
        _steps.OfType<JoinMember>(), join => Before(One<StopStandaloneServer>()).Contains(join.Id));

    [Fact]
    public void Zabbix_waits_for_the_pooler_and_the_comparison_of_its_schema_but_not_for_cron()
    {
        var world = SimulatedDeployment.WithZabbix(0, reboots: false);
        var facts = ClusterRebuildSimulationTests.Facts(world);
        facts = facts with { Services = [(facts.Target.Node, ["cron.service", SimulatedHosts.Pooler])] };

        var steps = ClusterRestorePlan.Steps(world.Session, Run, facts);

        var before = Before(steps, steps.OfType<UnfenceUnit>().First(step => step.Unit == SimulatedZabbix.Unit));
        Assert.Superset(
            new HashSet<string> { "services-pg-a", "compare-zabbix", "record-items-zbx-1", "record-items-zbx-2" },
            before);
        Assert.DoesNotContain(Assert.Single(steps, one => one is StartServices { Units: ["cron.service"] }).Id, before);
    }

    [Theory]
    [InlineData("pg-a")]
    [InlineData("pg-b")]
    public void The_pooler_starts_after_Patroni(string node) => Assert.Single(
        _steps.Where(step => step.Node == node).SkipWhile(step => step is not UnfenceUnit),
        step => step is StartServices { Units: ["pgbouncer.service"] });

    [Fact]
    public void Each_step_has_an_id_of_its_own() =>
        Assert.Equal(_steps.Length, _steps.Select(step => step.Id).Distinct().Count());

    // The host may have rebooted since the run that restored the crontabs.
    [Fact]
    public void Cron_is_stopped_from_before_the_restore_until_after_the_backup()
    {
        var stop = Assert.Single(_steps, step => step is StopUnit { Unit: "cron.service" });
        var start = Assert.Single(_steps, step => step is StartServices { Units: ["cron.service"] });

        Assert.Contains(stop.Id, Before(One<RestoreBackupSet>()));
        Assert.Contains(One<TakeFullBackup>().Id, Before(start));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("stop-cron-pg-a", true)]
    [InlineData("cron-pg-a", false)]
    public void An_unfinished_rebuild_tells_how_to_start_cron_while_it_is_stopped(string? lastDone, bool tells)
    {
        var history = RunHistory.Begin(RunExecutorTests.Plan(Run, 0) with { Steps = _steps });
        foreach (var step in _steps.Take(Array.FindIndex(_steps, one => one.Id == lastDone) + 1))
        {
            history.Add(new JournalLine
            {
                Run = Run,
                Number = history.LastNumber + 1,
                At = DateTimeOffset.UnixEpoch,
                Event = JournalEvent.Begun,
                Operator = "alice@here",
                Step = step.Id,
                Status = DrStepStatus.Done,
            });
        }

        var abandoning = new AbandonRun(new SimulatedDeployment(0).Session, Run, new() { Runs = [history] });

        Assert.Equal(tells, history.ToDo.Any(task => task.Contains("systemctl start cron.service")));
        Assert.Equal(tells, abandoning.Effect.Contains("systemctl start cron.service"));
        Assert.Equal(tells, abandoning.Effect.Contains("Test-DrReadiness service.enabled"));
    }

    [Fact]
    public void The_way_back_upgrades_the_stanza_and_backs_up_where_the_replicas_restore_from()
    {
        var backup = Plan(StanzaUse.None with { NeedsUpgrade = true, OfReplicas = 1 }, repository: 2)
            .OfType<TakeFullBackup>().Single();

        Assert.Equal((true, 1), (backup.UpgradesStanza, backup.Repository));
        Assert.Contains("stanza-upgrade", backup.Commands[0], StringComparison.Ordinal);
        Assert.False(_steps.OfType<TakeFullBackup>().Single().UpgradesStanza);
    }

    private TStep One<TStep>() => _steps.OfType<TStep>().Single();

    private HashSet<string> Before(DrPlanStep step) => Before(_steps, step);

    // The ids of the steps that have ended when it begins.
    private static HashSet<string> Before(DrPlanStep[] steps, DrPlanStep step)
    {
        var earlier = new Dictionary<string, HashSet<string>>();
        StepOrder.Follow<string>(steps, (one, awaited) =>
        {
            earlier[one.Id] = [.. awaited, .. awaited.SelectMany(id => earlier[id])];
            return one.Id;
        });
        return earlier[step.Id];
    }

    private static DrPlanStep[] Plan(StanzaUse? use = null, int repository = 1)
    {
        var session = new SimulatedDeployment(0).Session;
        var set = DrillSamples.Set("20261223-152934F", DateTimeOffset.UnixEpoch) with { Repository = repository };
        var servers = session.Nodes.With(NodeRole.Postgres).Select(node => new ServerToRecover(
            node, "patroni.service", "/data", "/bin", ServerState.Of(new PostgresStatus(true, 1, null, "7")), Run))
            .ToList();
        var members = session.Nodes.With(NodeRole.Etcd).Select(Member).ToList();
        var path = new RecoveryPath(set, 1, "", NeedsMoreWal: false) { Use = use ?? StanzaUse.None };
        return ClusterRestorePlan.Steps(session, Run, new ClusterToRestore(path, "", servers[0], servers[1..], members)
        {
            OldData = [servers[1]],
            Crons = [new CronPause(servers[0].Node, "cron.service")],
            Services = [.. servers.Select(server => (server.Node, (IReadOnlyList<string>)["pgbouncer.service"]))],
            Units =
            [
                .. servers.Select(server => (server.Node, server.Unit)),
                .. members.Select(member => (member.Node, member.Unit)),
            ],
            Users = new EtcdUsersToCreate("root", null, "pg-a", "/service/lab"),
        });
    }

    private static MemberToRejoin Member(INode node)
    {
        var config = new EtcdMemberConfig(node.Name, "etcd", "/etcd", "", $"https://{node.Name}:2380");
        return new MemberToRejoin(node, "etcd.service", config, Run);
    }
}
