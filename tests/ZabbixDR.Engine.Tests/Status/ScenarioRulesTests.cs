using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class ScenarioRulesTests
{
    private const string WalRemoved =
        "FATAL:  could not receive data from WAL stream: ERROR:  requested WAL segment 3 has already been removed";

    private static readonly SampleDeployment s_healthy = new();
    private static readonly TimeSpan s_soon = TimeSpan.FromSeconds(10);

    [Fact]
    public void An_active_Zabbix_server_away_from_the_primary_is_named_with_the_command_that_moves_it()
    {
        var sample = new SampleDeployment();
        var apart = sample.Where(A, one => one with { HaNodes = new([.. one.HaNodes.Value!.Select(Swap)]) });

        Assert.DoesNotContain("Invoke-DrSwitchback", ScenarioRules.Of(sample).Note, StringComparison.Ordinal);
        Assert.Contains("Invoke-DrSwitchback A", ScenarioRules.Of(apart).Note, StringComparison.Ordinal);

        static ZabbixHaNode Swap(ZabbixHaNode server) => server with
        {
            Status = server.Status == ZabbixHaStatus.Active ? ZabbixHaStatus.Standby : ZabbixHaStatus.Active,
        };
    }

    [Fact]
    public void Healthy_is_an_answer_too()
    {
        var scenario = ScenarioRules.Of(s_healthy);

        Assert.Equal(("Everything runs", true), (scenario.Title, scenario.IsHealthy));
        Assert.Null(scenario.Number);
        Assert.Null(scenario.Since);
        Assert.Null(scenario.Next);
        Assert.Equal("nothing: pg-siteB is synchronous", scenario.Loses);
    }

    [Fact]
    public void Of_two_equal_asynchronous_standbys_either_may_be_promoted()
    {
        var lost = s_healthy.Without(A) with { Since = s_soon, Config = """ "synchronous_mode": false """ };
        var (host, server) = (lost.Readings.Nodes.Single(one => one.Name == B), lost.Readings.Servers[1]);
        var third = host.Node with { Name = "pg-third", Address = "pg-third.example" };
        var status = server.Patroni.Status! with { Program = new("4.1.0", null, third.Name) };
        var member = server.Patroni.Cluster!.Members![0];
        var members = new[] { member, member with { Name = third.Name, Host = third.Address } };
        server = server with { Patroni = server.Patroni with { Cluster = new(members, "sample", false) } };
        var view = server.Patroni with { Node = third, Status = status };

        var state = lost.Where(all => all with
        {
            Nodes = [.. all.Nodes, host with { Node = third }],
            Servers = [all.Servers[0], server, server with { Node = third, Patroni = view }],
        });

        Assert.Equal("Patroni promotes pg-siteB or pg-third by 02:45:30 UTC", ScenarioRules.Of(state).Alone);
    }

    [Fact]
    public void A_lost_site_is_waited_for_until_the_failover_is_overdue()
    {
        var lost = s_healthy.WithoutSite("A");
        var (soon, late) = (ScenarioRules.Of(lost with { Since = s_soon }), ScenarioRules.Of(lost));

        Assert.Equal("4: Get-DrStatus -Watch", Short(soon));
        Assert.Equal("Patroni promotes pg-siteB by 02:45:30 UTC", soon.Alone);
        Assert.Equal("4: Invoke-DrFailover -To B", Short(late));
        Assert.Equal(Now - lost.Since, late.Since);
    }

    [Fact]
    public void After_the_failover_the_lost_site_remains_to_be_restored()
    {
        var scenario = ScenarioRules.Of(s_healthy.WithoutSite("A") with { Leader = B });

        Assert.Equal("4: Restore-DrSite A", Short(scenario));
        Assert.Equal("Site A is lost; pg-siteB is the primary", scenario.Title);
    }

    [Fact]
    public void A_site_whose_etcd_was_left_behind_must_not_start_as_it_is()
    {
        var scenario = ScenarioRules.Of(s_healthy.WithoutSite("B") with { RepairedOn = "etcd-1" });

        Assert.Equal("4: Repair-EtcdQuorum", Short(scenario));
        Assert.Contains("Do not start its hosts as they are", scenario.Alone, StringComparison.Ordinal);
    }

    [Fact]
    public void Members_that_a_repair_has_left_out_are_taken_back_and_never_started()
    {
        var back = s_healthy with { RepairedOn = "etcd-1", Stopped = ["etcd-2", "etcd-3", B] };

        Assert.Equal("Repair-EtcdQuorum", Next(back));
        Assert.Equal("Repair-EtcdQuorum", Next(back with { Uptime = s_soon }));
    }

    [Theory]
    [InlineData("etcd-1", "B", A, B, "etcd-2")]
    [InlineData("etcd-2", "A", B, A, "etcd-1")]
    public void Of_two_clusters_the_one_that_a_repair_has_replaced_is_stopped(
        string kept, string third, string leader, string wrong, string member)
    {
        var split = s_healthy with { Third = third, RepairedOn = kept, Leader = leader, IsSplit = true };

        Assert.Equal($"ssh {wrong}.example sudo systemctl stop patroni", Next(split));
        Assert.Equal($"ssh {member}.example sudo systemctl stop etcd", Next(split with { Stopped = [wrong] }));
        Assert.Equal("Repair-EtcdQuorum", Next(split with { Stopped = [wrong, member] }));
    }

    [Fact]
    public void In_a_split_brain_the_primary_without_the_lock_is_stopped()
    {
        var split = s_healthy with { IsSplit = true };

        Assert.Equal("ssh pg-siteB.example sudo systemctl stop patroni", Next(split));
        Assert.Equal("ssh pg-siteA.example sudo systemctl stop patroni", Next(split with { Leader = B }));
        Assert.Equal(
            "2 servers accept writes: pg-siteA, pg-siteB",
            ScenarioRules.Of(split.Where(B, one => one with { Facts = new(null, SampleAnswers.Silence) })).Title);
    }

    [Theory]
    [InlineData("A", "Invoke-DrFailover -To B -Fenced A")]
    [InlineData("B", "Invoke-DrFailover -To A -Fenced B")]
    public void With_the_quorum_lost_nothing_happens_by_itself(string lost, string next)
    {
        var scenario = ScenarioRules.Of((s_healthy with { Third = lost }).WithoutSite(lost));

        Assert.Equal($"5: {next}", Short(scenario));
        Assert.StartsWith("no automatic failover", scenario.Alone, StringComparison.Ordinal);
        Assert.StartsWith("not known", scenario.Loses, StringComparison.Ordinal);
        Assert.Contains("make sure that it stays off", scenario.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_that_cannot_follow_the_lost_sites_timeline_is_recovered_from_the_archive()
    {
        var lost = (s_healthy with { Third = "A", Leader = B, StandbyState = "starting" }).WithoutSite("B");

        var state = lost.Logging(A, "FATAL:  requested timeline 3 is not a child of this server's history");

        Assert.Equal("4: Restore-PgPointInTime -Latest -Node pg-siteA -Fenced B", Short(ScenarioRules.Of(state)));
        Assert.Equal("Get-DrStatus -Watch", Next(lost with { Uptime = s_soon }));
    }

    [Fact]
    public void Only_etcd_is_repaired_where_servers_of_several_sites_are_left() => Assert.Equal(
        "Repair-EtcdQuorum -Fenced etcd-1,etcd-3", Next((s_healthy with { Third = "C" }).Without("etcd-1", "etcd-3")));

    [Fact]
    public void A_site_that_never_had_the_last_commits_loses_them()
    {
        var lost = s_healthy.WithoutSite("A");
        var behind = ScenarioRules.Of(lost with { IsStandbySynchronous = false });

        Assert.Equal("nothing: pg-siteB was synchronous", ScenarioRules.Of(lost).Loses);
        Assert.StartsWith("the last commits", behind.Loses, StringComparison.Ordinal);
        Assert.Equal("Invoke-DrFailover -To B -Force", behind.Next);
        Assert.NotNull(behind.Decision);
    }

    [Fact]
    public void A_host_that_has_just_started_is_given_time()
    {
        var idle = s_healthy with { StandbyState = "running" };

        Assert.Equal("Get-DrStatus -Watch", Next(idle with { Uptime = s_soon }));
        Assert.Equal("Reset-PatroniMember pg-siteB -Wait", Next(idle.Logging(B, WalRemoved)));
        Assert.Equal("ssh pg-siteB.example sudo systemctl start patroni", Next(s_healthy with { Stopped = [B] }));
    }

    [Fact]
    public void Without_any_member_of_etcd_no_command_is_advised_that_needs_their_hosts()
    {
        var scenario = ScenarioRules.Of(s_healthy.Without("etcd-1", "etcd-2", "etcd-3"));

        Assert.Equal("Get-DrNode", scenario.Next);
        Assert.Contains("replace the rest", scenario.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void A_lock_without_a_journal_is_not_resumed()
    {
        var held = new DrLock { Node = "etcd-2", Run = "one", Owner = "eve@ops", FencingNumber = 7 };

        var scenario = ScenarioRules.Of(s_healthy.WhereNode("etcd-2", node => node with { Lock = new(held) }));

        Assert.Equal("Stop-DrRun one", scenario.Next);
        Assert.Contains("eve@ops", scenario.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void Stopped_members_of_etcd_are_started_and_dead_ones_replaced()
    {
        Assert.Equal("Repair-EtcdQuorum -Fenced etcd-1,etcd-2", Next(s_healthy.Without("etcd-1", "etcd-2")));
        Assert.Equal(
            "ssh etcd-1.example sudo systemctl start etcd", Next(s_healthy with { Stopped = ["etcd-1", "etcd-2"] }));
        Assert.NotNull(ScenarioRules.Of(s_healthy.Without("etcd-1", "etcd-2", "etcd-3")).Decision);
    }

    [Fact]
    public void A_missing_primary_has_its_own_reasons()
    {
        var lost = s_healthy.Without(A);
        var forgotten = lost.Where(B, one => one with { Patroni = one.Patroni with { Cluster = new([], "", false) } });

        Assert.Equal("Invoke-DrFailover -To B", Next(lost));
        Assert.Equal("Restore-EtcdSnapshot -Fresh", Next(forgotten));
        Assert.Equal(
            "6: Restore-PgPointInTime -Latest -Node pg-siteB -Fenced pg-siteA",
            Short(ScenarioRules.Of(
                (lost with { StandbyState = "start failed" })
                .Logging(B, "FATAL:  incorrect checksum in control file"))));
    }

    [Fact]
    public void A_paused_primary_that_is_silent_is_fenced_before_another_is_promoted()
    {
        var paused = s_healthy with { Config = """ "pause": true """ };

        Assert.Equal("Invoke-DrFailover -To B -Fenced A", Next(paused.WithoutSite("A")));
        Assert.Equal("Invoke-DrFailover -To B -Fenced pg-siteA", Next(paused.Without(A)));
        Assert.Equal("Resume-PatroniCluster", Next(paused with { Stopped = [A] }));
    }

    [Fact]
    public void A_repair_of_etcd_without_the_primary_can_lose_commits()
    {
        var scenario = ScenarioRules.Of(s_healthy.Without(A, "etcd-1", "etcd-2"));

        Assert.StartsWith("not known", scenario.Loses, StringComparison.Ordinal);
        Assert.Contains(A, scenario.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void A_Patroni_that_waits_for_the_quorum_does_not_hold_up_its_repair() => Assert.Equal(
        "Invoke-DrFailover -To A -Fenced B",
        Next(s_healthy.WithoutSite("B").Where(A, one => one with { Patroni = one.Patroni with { Status = null } })));

    [Fact]
    public void A_voter_outside_of_the_topology_is_fenced_too() => Assert.Equal(
        "Invoke-DrFailover -To B -Fenced A,'4e'", Next(s_healthy.WithoutSite("A") with { HasUnstartedVoter = true }));

    [Fact]
    public void An_empty_etcd_on_a_server_does_not_make_its_database_a_lost_one()
    {
        var empty = new ServiceReading(NodeRole.Etcd, "etcd", "inactive", default) { HasData = false };
        var state = (s_healthy with { Stopped = ["etcd-1", "etcd-2", "etcd-3"] }).Where(all => all with
        {
            Nodes = [.. all.Nodes.Select(node => node with { Services = [.. node.Services, empty] })],
        });

        Assert.Equal("etcd has no quorum", ScenarioRules.Of(state).Title);
    }

    [Fact]
    public void A_primary_that_cannot_be_asked_is_not_lost()
    {
        var scenario = ScenarioRules.Of(s_healthy.Without(A).WhereNode(A, node => node with { IsOn = true }));

        Assert.Equal("The state of PostgreSQL on pg-siteA is not known", scenario.Title);
        Assert.Equal(("Test-DrNode pg-siteA", "not known"), (scenario.Next, scenario.Loses));
    }

    [Fact]
    public void New_hosts_are_rebuilt_and_not_started()
    {
        Assert.Equal("Restore-DrCluster", Next(s_healthy with { Bare = [.. s_healthy.Nodes.Select(one => one.Name)] }));
        Assert.Equal("Restore-DrSite A", Next(s_healthy with { Leader = B, Bare = ["etcd-1", A, "zbx-siteA"] }));
        Assert.Equal("Restore-DrSite -Node pg-siteB", Next(s_healthy with { Bare = [B] }));
    }

    [Fact]
    public void A_part_that_is_down_is_named_while_the_service_runs()
    {
        Assert.Equal("1: Test-DrNode zbx-siteB", Short(ScenarioRules.Of(s_healthy.Without("zbx-siteB"))));
        Assert.Equal(
            "Test-DrNode etcd-3", Next(s_healthy.WhereNode("etcd-3", one => one with { State = NodeState.Refused })));
        Assert.Equal("Resume-PatroniCluster", Next(s_healthy with { Config = """ "pause": true """ }));
        Assert.Equal("Remove-EtcdMember '4e'", Next(s_healthy with { HasUnstartedVoter = true }));
    }

    [Fact]
    public void Not_everything_runs_without_backups()
    {
        var failing = s_healthy.Where(A, one => one with
        {
            Facts = new(one.Facts.Value! with { Archiver = one.Facts.Value.Archiver with { LastFailedTime = Now } }),
        });
        var upgraded = new StanzaContent([], []) { Databases = [new(1, 1, "6", null)] };

        Assert.Equal("pg-siteA fails to archive its WAL", ScenarioRules.Of(failing).Title);
        Assert.Equal("Debug-DrDeployment", Next(WithBackups(new(null, SampleAnswers.Silence))));
        Assert.Equal("Invoke-PgBackRestBackup -Type Full", Next(WithBackups(new(new([], [])))));
        Assert.Equal("Initialize-PgBackRestStanza -Upgrade", Next(WithBackups(new(upgraded))));
        var own = failing.Primary!.Facts.Value!.Status.SystemIdentifier;
        var rolledBack = upgraded with { Databases = [new(1, 1, own, null), new(1, 2, "8", null)] };
        Assert.Equal("Initialize-PgBackRestStanza -Upgrade", Next(WithBackups(new(rolledBack))));
        Assert.Contains("-Force", ScenarioRules.Of(WithBackups(new(upgraded))).Decision, StringComparison.Ordinal);

        static DeploymentState WithBackups(Fact<StanzaContent> read) =>
            s_healthy.Where(all => all with { Backups = read });
    }

    [Fact]
    public void A_site_that_only_this_machine_reaches_is_cut_off()
    {
        var cut = (s_healthy with { Leader = B }).Where(all => all with
        {
            Etcd = [s_healthy.Without("etcd-2", "etcd-3").Readings.Etcd[0], .. all.Etcd.Skip(1)],
        });

        Assert.Equal("Site A is cut off from the others; pg-siteB is the primary", ScenarioRules.Of(cut).Title);
    }

    [Theory]
    [InlineData(A, "Patroni stops pg-siteA within seconds, and promotes pg-siteB; site A rejoins")]
    [InlineData(B, "site A rejoins")]
    public void A_primary_at_the_site_that_is_cut_off_does_not_stay(string leader, string alone)
    {
        var cut = (s_healthy with { Leader = leader }).Where(all => all with
        {
            Etcd = [s_healthy.Without("etcd-2", "etcd-3").Readings.Etcd[0], .. all.Etcd.Skip(1)],
        });

        Assert.StartsWith(alone, ScenarioRules.Of(cut).Alone, StringComparison.Ordinal);
    }

    [Fact]
    public void Where_nothing_answers_this_machine_is_suspected_first() => Assert.Contains(
        "may have lost its network",
        ScenarioRules.Of(s_healthy.WithoutSite("A").WithoutSite("B")).Note,
        StringComparison.Ordinal);

    [Fact]
    public void A_primary_that_only_this_machine_does_not_reach_is_not_failed_over()
    {
        var unseen = s_healthy.WithoutSite("A").Where(lost => lost with
        {
            Etcd = [lost.Etcd[0], .. s_healthy.Readings.Etcd.Skip(1)],
            Servers = [lost.Servers[0], s_healthy.Readings.Servers[1]],
        });

        Assert.Equal("pg-siteA does not answer, but has just written", ScenarioRules.Of(unseen).Title);
    }

    [Fact]
    public void A_paused_cluster_whose_server_is_stopped_is_resumed_and_not_waited_for()
    {
        var paused = s_healthy with { Config = """ "pause": true """, Bare = [A], StandbyState = "stopped" };

        Assert.Equal("Resume-PatroniCluster", Next(paused with { Since = s_soon }));
        Assert.Equal("Resume-PatroniCluster", Next(s_healthy with { Config = paused.Config, Bare = [B] }));
    }

    [Fact]
    public void A_repair_of_etcd_can_lose_commits_if_the_last_primary_is_not_in_the_race()
    {
        var state = s_healthy with { Bare = [A, "etcd-2", "etcd-3"] };

        Assert.StartsWith("not known", ScenarioRules.Of(state).Loses, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(30, "pg-siteA cannot commit transactions: there is no synchronous standby")]
    [InlineData(2, "pg-siteB does not answer")]
    public void A_standby_that_the_primary_still_lists_counts_only_while_Zabbix_writes(int silence, string title)
    {
        var senders = s_healthy.Readings.Servers[0].Facts.Value!.Senders;
        var strict = s_healthy.Without(B) with { Config = """ "synchronous_mode_strict": true """ };

        var state = strict.Where(A, one => one with
        {
            Facts = new(one.Facts.Value! with { Senders = senders }),
            HaNodes = new([.. one.HaNodes.Value!.Select(node => node with { Age = TimeSpan.FromSeconds(silence) })]),
        });

        Assert.Equal(title, ScenarioRules.Of(state).Title);
    }

    [Theory]
    [InlineData("2 (pg-siteB, *)")]
    [InlineData("FIRST 2 (pg-siteB, *)")]
    [InlineData("ANY 2 (pg-siteB, *)")]
    public void Commits_that_need_two_standbys_are_blocked_with_one(string names)
    {
        var strict = s_healthy with { Config = """ "synchronous_mode_strict": true """ };

        var state = strict.WhereFacts(A, facts => facts with { SynchronousStandbyNames = names });

        Assert.Contains("cannot commit transactions", ScenarioRules.Of(state).Title, StringComparison.Ordinal);
    }

    [Fact]
    public void Commits_that_wait_for_no_standby_are_neither_blocked_nor_safe()
    {
        var strict = s_healthy.Without(B) with { Config = """ "synchronous_mode_strict": true """ };

        Assert.Contains("cannot commit transactions", ScenarioRules.Of(strict).Title, StringComparison.Ordinal);
        Assert.Equal("pg-siteB does not answer", ScenarioRules.Of(strict.WhereFacts(A, Unwaited)).Title);
        Assert.Contains(
            "synchronous_commit is local",
            ScenarioRules.Of(s_healthy.WithoutSite("A").WhereFacts(B, Unwaited)).Loses,
            StringComparison.Ordinal);

        static ServerFacts Unwaited(ServerFacts facts) => facts with { Commits = new(new("local", [], ["zabbix"])) };
    }

    [Theory]
    [InlineData("/bin/true", 0, "Enable-PgWalArchiving")]
    [InlineData(null, 0, "Enable-PgWalArchiving")]
    [InlineData("/opt/push %p", 11, "Debug-DrDeployment")]
    [InlineData("/opt/push %p", 1, null)]
    public void Healthy_needs_an_archive_command_that_works(string? command, int minutes, string? next)
    {
        var state = s_healthy.WhereFacts(A, facts => facts with
        {
            Archiver = facts.Archiver with { ArchiveCommand = command, OldestWaiting = TimeSpan.FromMinutes(minutes) },
        });

        Assert.Equal(next, Next(state));
    }

    [Fact]
    public void A_standby_is_not_rebuilt_while_the_archive_may_have_a_foreign_timeline()
    {
        var stuck = s_healthy with { StandbyState = "starting" };

        Assert.Equal("Reset-PatroniMember pg-siteB -Force -Wait", Next(stuck.Logging(B, WalRemoved)));
        Assert.Equal(
            "Test-DrReadiness recovery.timeline",
            Next(stuck.Where(all => all with { Archives = new(null, SampleAnswers.Silence) })));
    }

    private static string? Next(DeploymentState state) => ScenarioRules.Of(state).Next;

    private static string Short(DrScenario scenario) => $"{scenario.Number}: {scenario.Next}";
}
