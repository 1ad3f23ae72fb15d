using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Site;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Recovery.Site;

public sealed class SiteRestorePlanTests
{
    private const string Run = "run";

    [Fact]
    public void The_steps_of_a_host_with_all_roles_have_ids_and_marks_of_their_own()
    {
        var steps = Plan();

        Assert.Equal(steps.Length, steps.Select(step => step.Id).Distinct().Count());
        var marks = steps.OfType<MoveDataAside>().Select(step => step.Mark).ToList();
        Assert.Equal(2, marks.Distinct().Count());
    }

    [Fact]
    public void A_lost_member_is_removed_before_its_successor_is_added_and_nothing_starts_on_old_data()
    {
        var steps = Plan().Select(step => step.GetType()).ToList();

        Assert.True(steps.IndexOf(typeof(RemoveLostMember)) < steps.IndexOf(typeof(AddLearner)));
        Assert.True(steps.LastIndexOf(typeof(FenceUnit)) < steps.IndexOf(typeof(MoveDataAside)));
        Assert.True(steps.LastIndexOf(typeof(MoveDataAside)) < steps.IndexOf(typeof(JoinMember)));
        Assert.True(steps.IndexOf(typeof(MakeDataDirectory)) < steps.IndexOf(typeof(UnfenceUnit)));
        Assert.Equal(typeof(EnableUnits), steps[^1]);
    }

    [Theory]
    [InlineData("/var/spool/cron/crontabs/postgres", true)]
    [InlineData("/var/spool/cron/postgres", true)]
    [InlineData("/etc/cron.daily/dump", true)]
    [InlineData("/etc/cron.d/zabbixdr-backup", false)]
    public void Cron_runs_no_restored_job_before_the_replica_is_back(string archived, bool waits)
    {
        var steps = Plan(archived).ToList();

        var start = Assert.Single(steps, step => step is StartServices some && some.Units.Contains("cron.service"));
        Assert.Equal(waits, steps.IndexOf(start) > steps.FindIndex(step => step is WaitForReplica));
        Assert.Equal(waits, steps[0] is StopUnit { Unit: "cron.service" });
    }

    private static DrPlanStep[] Plan(params string[] archived)
    {
        var session = new SimulatedDeployment(0).Session;
        var (node, primary) = (session.Nodes.Get("pg-b"), session.Nodes.Get("pg-a"));
        var host = new HostToRebuild(node)
        {
            Member = Member(node),
            Server = new ServerToRecover(node, "patroni.service", "/data", "/bin", Running(), Run),
            HasOldData = true,
            ZabbixUnit = "zabbix-server.service",
            OwnUnits = ["mnt-backup.mount"],
            Services = ["cron.service"],
            Cron = CronPause.Of(new NewHost(node, null!, []) { ArchivedFiles = archived }, ["cron.service"]),
        };
        var site = new SiteToRebuild([host])
        {
            Voters = ["etcd-2", "etcd-3"],
            LostMembers = [Lost(node)],
            InitialCluster = "etcd-2=https://etcd-2:2380",
            Primary = primary,
            IsSynchronous = true,
        };
        return SiteRestorePlan.Steps(session, Run, site);
    }

    private static MemberToRejoin Member(INode node)
    {
        var config = new EtcdMemberConfig(node.Name, "etcd", "/etcd", "", $"https://{node.Name}:2380");
        return new MemberToRejoin(node, "etcd.service", config, Run);
    }

    private static ServerState Running() => ServerState.Of(new PostgresStatus(true, 1, new PgLsn(1), "7"));

    private static EtcdMember Lost(INode node) => new()
    {
        Id = "1f",
        Name = node.Name,
        Node = node.Name,
        IsLearner = false,
        IsStarted = true,
        PeerUrls = [],
        ClientUrls = [],
        AnsweredBy = "etcd-2",
    };
}
