using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

/// <summary>The scenario names the cause, and advises only what cures it.</summary>
public sealed class ScenarioCauseTests
{
    private const string LoginRefused = "FATAL:  could not connect to the primary server: connection to server at "
        + "\"a\", port 5432 failed: FATAL:  password authentication failed for user \"replicator\"";

    private const string Forked = "LOG:  new timeline 3 forked off current database system timeline 2";
    private const string EtcdDamaged =
        """{"level":"fatal","ts":"x","msg":"failed to open database","error":"invalid database"}""";

    private static readonly SampleDeployment s_healthy = new();
    private static readonly SampleDeployment s_idle = s_healthy with { StandbyState = "running" };

    [Theory]
    [InlineData(LoginRefused, "failed login")]
    [InlineData("FATAL:  could not write to file \"pg_wal/xlogtemp.7\": No space left on device", "disk space")]
    [InlineData("FATAL:  configuration file \"/etc/postgresql.conf\" contains errors", "configuration")]
    [InlineData("FATAL:  data directory \"/data\" has invalid permissions", "0700")]
    [InlineData("FATAL:  lock file \"postmaster.pid\" is empty", "delete the lock file")]
    [InlineData("LOG:  could not bind IPv4 address \"0.0.0.0\": Address already in use", "ss -ltnp")]
    [InlineData("FATAL:  could not access file \"timescaledb\": No such file or directory", "Install")]
    [InlineData("FATAL:  could not connect to the primary server: SSL error: certificate verify failed", "certificate")]
    [InlineData("FATAL:  could not connect to the primary server: Connection refused", "port")]
    [InlineData("FATAL:  could not start WAL streaming: ERROR:  replication slot \"b\" does not exist", "cause")]
    public void A_standby_is_not_rebuilt_for_a_cause_that_new_data_does_not_cure(string line, string remedy)
    {
        var scenario = ScenarioRules.Of(s_idle.Logging(B, line));

        Assert.EndsWith(line, scenario.Cause, StringComparison.Ordinal);
        Assert.Contains(remedy, scenario.Decision, StringComparison.Ordinal);
        Assert.DoesNotContain("Reset-PatroniMember", scenario.Next, StringComparison.Ordinal);
    }

    [Fact]
    public void A_standby_is_not_rebuilt_without_a_known_cause() => Assert.Equal(
        "ssh pg-siteB.example sudo journalctl --no-pager -n 50 -u patroni.service", ScenarioRules.Of(s_idle).Next);

    [Fact]
    public void A_server_with_another_database_is_rebuilt_and_not_started_again()
    {
        const string Refusal = "CRITICAL: system ID mismatch, node pg-siteB belongs to a different cluster: 1 != 2";
        var state = s_healthy.Logging(B, Refusal).WithServer(
            B, server => server with { Patroni = ((DeploymentState)s_healthy.Without(B)).Server(B).Patroni });

        Assert.Equal("Restore-DrSite -Node pg-siteB", ScenarioRules.Of(state).Next);
    }

    [Fact]
    public void A_missing_program_is_not_taken_for_the_damaged_data_that_Patroni_then_reports()
    {
        var scenario = ScenarioRules.Of(s_idle.Logging(
            B,
            "FileNotFoundError: [Errno 2] No such file or directory: '/usr/lib/postgresql/17/bin/pg_controldata'",
            "ERROR: data dir for the cluster is not empty, but system ID is invalid; consider doing reinitialize"));

        Assert.StartsWith("Install", scenario.Decision, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, null, "Reset-PatroniMember pg-siteB -Wait")]
    [InlineData("there is a WAL gap", "7 segments", "Invoke-PgBackRestBackup -Type Full")]
    [InlineData(null, "7 segments", "Reset-PatroniMember pg-siteB -Wait -DiscardWal")]
    public void A_rebuild_waits_for_a_backup_that_can_follow_and_names_what_it_deletes(
        string? backupFault, string? uniqueWal, string next)
    {
        var state = s_idle.Logging(B, Forked)
            .WithServer(B, one => one with { Rebuild = new(new RebuildCheck(null, backupFault, uniqueWal)) });

        var scenario = ScenarioRules.Of(state);

        Assert.Equal(next, scenario.Next);
        Assert.Contains(backupFault ?? uniqueWal ?? "", $"{scenario.Cause} {scenario.Loses}", StringComparison.Ordinal);
    }

    [Fact]
    public void No_server_is_restored_for_a_setting_or_during_its_crash_recovery()
    {
        var lost = s_healthy.Without(A) with { StandbyState = "start failed" };

        var setting = ScenarioRules.Of(lost.Logging(B, "FATAL:  configuration file \"x\" contains errors"));
        var damaged = ScenarioRules.Of(lost.Logging(B, "PANIC:  could not locate a valid checkpoint record"));

        Assert.Equal("ssh pg-siteB.example sudo systemctl reload patroni", setting.Next);
        Assert.Matches("journalctl", ScenarioRules.Of(lost.Logging(B, "LOG:  redo starts at 0/3000")).Next);
        Assert.Matches("journalctl", ScenarioRules.Of(lost.Logging(B, "FATAL:  lock file is empty")).Next);
        Assert.StartsWith("Restore-PgPointInTime -Latest", damaged.Next, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd-1", "Remove-EtcdMember etcd-1")]
    [InlineData("etcd-1 etcd-2", "Repair-EtcdQuorum")]
    [InlineData("etcd-1 etcd-2 etcd-3", "Restore-EtcdSnapshot -Fresh")]
    public void Members_of_etcd_with_damaged_data_are_replaced_and_not_started(string members, string next)
    {
        DeploymentState state = s_healthy with { Stopped = members.Split(' ') };

        state = members.Split(' ').Aggregate(state, (all, one) => all.Logging(one, EtcdDamaged));
        var scenario = ScenarioRules.Of(state);

        Assert.Equal(next, scenario.Next);
        Assert.Contains("invalid database", scenario.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void The_certificate_of_a_client_does_not_hide_that_the_quorum_is_lost()
    {
        const string Rejected = """{"level":"warn","ts":"x","msg":"rejected connection","error":"bad certificate"}""";

        var scenario = ScenarioRules.Of(s_healthy.Without("etcd-1", "etcd-2").Logging("etcd-3", Rejected));

        Assert.Equal("Repair-EtcdQuorum -Fenced etcd-1,etcd-2", scenario.Next);
    }

    [Fact]
    public void A_member_whose_certificate_is_rejected_shows_what_is_wrong_with_the_file()
    {
        const string Rejected = """{"level":"warn","ts":"x","msg":"rejected connection","error":"bad certificate"}""";
        var file = new CertificateReading("/peer.crt", [new("CN=etcd-2", "CN=CA", Now.AddDays(-9), Now.AddDays(-1))]);

        var scenario = ScenarioRules.Of((s_healthy with { Stopped = ["etcd-2"] }).Logging("etcd-2", Rejected)
            .WithService("etcd-2", service => service with { CertificateFault = file.WhyUnusable(Now) }));

        Assert.StartsWith("/peer.crt expired on", scenario.Cause, StringComparison.Ordinal);
        Assert.Null(file.WhyUnusable(Now.AddDays(-2)));
    }

    [Fact]
    public void A_Zabbix_server_in_a_crash_loop_is_named_although_it_reports()
    {
        const string Crash = "49:20260314:020000.235 [file:dbconfig.c,line:231] __zbx_shmem_malloc(): "
            + "please increase CacheSize configuration parameter";

        var scenario = ScenarioRules.Of(s_healthy.Logging("zbx-siteA", Crash)
            .WithService("zbx-siteA", service => service with { Restarts = 9, Age = TimeSpan.FromSeconds(5) }));

        Assert.Equal("The Zabbix server on zbx-siteA crashes", scenario.Title);
        Assert.EndsWith(Crash, scenario.Cause, StringComparison.Ordinal);
        Assert.StartsWith("Raise the limit", scenario.Decision, StringComparison.Ordinal);
        Assert.Equal("Get-DrStatus -Watch", scenario.Next);
        Assert.Contains("for another 8 s", scenario.Note, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ZabbixHaStatus.Active, 20, false)]
    [InlineData(ZabbixHaStatus.Standby, 20, false)]
    [InlineData(ZabbixHaStatus.Active, 60, true)]
    [InlineData(ZabbixHaStatus.Stopped, 20, true)]
    public void A_start_of_Zabbix_is_advised_only_if_it_is_no_duplicate_node(
        ZabbixHaStatus status, int silence, bool isAdvised)
    {
        var state = (s_healthy with { Stopped = ["zbx-siteB"] }).Logging("zbx-siteB").WithServer("pg-siteA", server =>
        {
            var reports = server.HaNodes.Value!.Select(one => one with { FailoverDelay = TimeSpan.FromMinutes(1) })
                .Select(one => one.Name == "ha-B"
                    ? one with { Status = status, Age = TimeSpan.FromSeconds(silence) }
                    : one);
            return server with { HaNodes = new([.. reports]) };
        });

        var next = ScenarioRules.Of(state).Next;

        Assert.Equal(isAdvised, next!.EndsWith("systemctl start zabbix-server", StringComparison.Ordinal));
    }

    [Fact]
    public void The_cause_of_an_alarm_of_etcd_is_its_quota_and_not_a_line_of_its_log()
    {
        var state = s_healthy.Logging("etcd-1", "ERROR: rejected connection");
        var full = state.Readings.Etcd.Select(one => one with
        {
            Endpoint = one.Endpoint with { Alarms = [EtcdAlarm.NoSpace], DbSize = 9 << 20, Quota = 8 << 20 },
        });

        var scenario = ScenarioRules.Of(new DeploymentState(state.Readings with { Etcd = [.. full] }));

        Assert.Matches(@"^the alarm is NoSpace; the database has 9\S* MiB, and its quota is 8\S* MiB$", scenario.Cause);
    }

    [Fact]
    public void An_earlier_error_is_shown_and_decides_no_remedy()
    {
        var state = ((DeploymentState)s_idle)
            .WithService(B, service => service with { EarlierError = new(Forked, IsPermanent: false) });

        var scenario = ScenarioRules.Of(state);

        Assert.Contains("logged earlier", scenario.Cause, StringComparison.Ordinal);
        Assert.Contains("journalctl", scenario.Next, StringComparison.Ordinal);
    }

    [Fact]
    public void An_etcd_that_serves_Patroni_is_late_and_not_lost()
    {
        var silent = (s_healthy with { Stopped = ["etcd-1", "etcd-2", "etcd-3"] }).Readings.Etcd;
        var state = s_healthy.Where(all => all with { Etcd = silent }).WithServer(A, one => one with
        {
            Patroni = one.Patroni with { Status = one.Patroni.Status! with { DcsLastSeen = Now.ToUnixTimeSeconds() } },
        });

        var scenario = ScenarioRules.Of(state);

        Assert.Contains("late", scenario.Title, StringComparison.Ordinal);
        Assert.Equal("Get-DrScenario -Timeout 60s", scenario.Next);
    }

    [Theory]
    [InlineData("zbx-siteA", "zabbix_server", "The Zabbix server on zbx-siteA hangs", "CONT zabbix-server")]
    [InlineData(A, "postgres", "PostgreSQL on pg-siteA hangs", "CONT patroni")]
    [InlineData(B, "patroni", "Patroni on pg-siteB hangs", "KILL patroni")]
    public void A_suspended_process_continues_unless_another_server_leads(
        string node, string process, string title, string signal)
    {
        var scenario = ScenarioRules.Of(
            ((DeploymentState)s_healthy).WithService(node, service => service with { Suspended = process }));

        Assert.Equal(title, scenario.Title);
        Assert.Equal($"ssh {node}.example sudo systemctl kill --signal={signal}", scenario.Next);
    }

    [Theory]
    [InlineData("server closed the connection unexpectedly")]
    [InlineData("SSL SYSCALL error: EOF detected")]
    [InlineData("SSL connection has been closed unexpectedly")]
    [InlineData("could not receive data from server: Connection reset by peer")]
    [InlineData("could not send data to server: Broken pipe")]
    [InlineData("no connection to the server")]
    [InlineData("connection not open")]
    public void The_closed_port_of_the_pooler_is_named_however_Zabbix_has_lost_its_connection(string error)
    {
        var logged = ServiceError.Of($"[Z3005] query failed: [0] PGRES_FATAL_ERROR:{error}", isPermanent: false);
        var pooler = new ServiceReading(NodeRole.Postgres, "pgbouncer.service", "active", default);
        var state = ((DeploymentState)(s_healthy with { Stopped = ["zbx-siteA", "zbx-siteB"] }))
            .WithService("zbx-siteA", service => service with { ActiveState = "active", Error = new(logged) })
            .WithService("zbx-siteB", service => service with { ActiveState = "active", Error = new(logged) })
            .WithNode("pg-siteA", node => node with { Pooler = new(pooler with { ClosedPort = "No route to host" }) });

        var cause = ScenarioRules.Of(state).Cause;

        Assert.EndsWith("port of PgBouncer on pg-siteA is closed: No route to host", cause, StringComparison.Ordinal);
    }

    [Fact]
    public void Zabbix_shows_the_refused_login_from_its_own_log()
    {
        var state = (s_healthy with { Stopped = ["zbx-siteA", "zbx-siteB"] })
            .Logging("zbx-siteB", "[Z3001] connection to database failed: FATAL:  password authentication failed")
            .WithService("zbx-siteA", service => service with { ActiveState = "active" })
            .WithService("zbx-siteB", service => service with { ActiveState = "active" });

        var scenario = ScenarioRules.Of(state);

        Assert.Contains("zbx-siteB logs: [Z3001]", scenario.Cause, StringComparison.Ordinal);
        Assert.Contains("failed login", scenario.Decision, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(A)]
    [InlineData(B)]
    public void A_stopped_pgBackRest_is_started_on_any_host(string node)
    {
        var file = new StopFile("/tmp/pgbackrest/all.stop", "postgres", ["pgbackrest", "start"]);

        var scenario = ScenarioRules.Of(s_healthy.WhereNode(node, one => one with { StopFiles = [file] }));

        Assert.Equal($"pgBackRest is stopped on {node}", scenario.Title);
        Assert.Equal($"ssh {node}.example sudo -u postgres pgbackrest start", scenario.Next);
    }

    [Fact]
    public void Without_the_keys_of_Patroni_the_loss_is_not_known()
    {
        var state = s_healthy.Without(A)
            .Where(all => all with { Etcd = [.. all.Etcd.Select(one => one with { Keys = new(new()) })] });

        Assert.StartsWith("not known", ScenarioRules.Of(state).Loses, StringComparison.Ordinal);
    }

    [Fact]
    public void The_advised_ssh_logs_in_as_the_topology_says()
    {
        var access = new AccessSettings { User = "dr", IdentityFile = "/keys/id", KnownHostsFile = "/my keys/hosts" };

        var state = (s_healthy with { Stopped = [B] })
            .Where(all => all with { Topology = all.Topology with { Access = access } });

        Assert.Equal(
            "ssh -i /keys/id -o 'UserKnownHostsFile=\"/my keys/hosts\"' dr@pg-siteB.example "
                + "sudo systemctl start patroni",
            ScenarioRules.Of(state).Next);
    }
}
