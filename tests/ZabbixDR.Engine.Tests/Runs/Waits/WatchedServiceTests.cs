using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Recovery;
using ZabbixDR.Engine.Tests.Zabbix;

namespace ZabbixDR.Engine.Tests.Runs.Waits;

public sealed class WatchedServiceTests
{
    private static readonly TextNode s_node = new(new DrTopologyNode("a", "A", "local", null, [NodeRole.Postgres]));

    [Fact]
    public void A_step_that_starts_the_pooler_shows_the_log_of_the_pooler_and_not_of_Patroni()
    {
        var session = SamplePlanning.Session;
        var step = StartServices.Plan(session.Nodes.Get("pg-siteA"), ["pgbouncer.service"], "one")!;

        Assert.Equal("pgbouncer.service", Assert.Single(ServiceWatch.Nearby(session.Topology, step)).Unit);
    }

    [Fact]
    public void Data_that_Patroni_cannot_read_without_pg_controldata_is_not_damaged()
    {
        var error = ServiceError.In([
            "ERROR: Error when calling pg_controldata: FileNotFoundError(2, 'No such file or directory')",
            "INFO: data dir for the cluster is not empty, but system ID is invalid; consider doing reinitialize",
        ]);

        Assert.Equal((FaultKind.Program, true), (error!.Kind, error.IsPermanent));
    }

    [Theory]
    [InlineData("/usr/pgsql/bin/pg_controldata", 10, true)]
    [InlineData("postgres", 10, true)]
    [InlineData("postgres", 0, false)]
    [InlineData("/usr/local/bin/on-role-change", 10, false)]
    public void A_wait_ends_if_Patroni_keeps_missing_a_program_of_the_server(string program, int interval, bool ends)
    {
        var service = new WatchedService(null!, s_node, NodeRole.Postgres, isAwaited: true);

        var reports = Enumerable.Range(0, 3).Select(index => ServiceError.In([
            $"2026-01-02 03:04:{index * interval:00},123 ERROR: Unexpected exception",
            $"FileNotFoundError: [Errno 2] No such file or directory: '{program}'",
        ])).Select(error => service.Evaluate("patroni", error, hasProgress: true, isDown: false));

        Assert.Equal([false, false, ends], reports.Select(report => report.IsHopeless).ToList());
    }

    [Theory]
    [InlineData("""FATAL:  could not access file "timescaledb": No such file or directory""", true)]
    [InlineData("""FATAL:  58P01: could not access file "timescaledb": No such file or directory""", true)]
    [InlineData("""{"level":"warn","msg":"request cluster ID mismatch"}""", true)]
    [InlineData("FATAL:  requested timeline 4 is not a child of this server's history", false)]
    [InlineData("FATAL:  password authentication failed for user \"somebody\"", false)]
    [InlineData("ERROR: [031]: invalid option '--scope'", false)]
    public void The_cause_is_shown_and_not_what_follows_from_it(string cause, bool isPermanent) => Assert.Equal(
        new ServiceError(cause, isPermanent),
        ServiceError.In([cause, "ERROR: postmaster is not running", "FATAL:  the database system is starting up"]));

    [Theory]
    [InlineData("""2026-01-02 UTC,,,7,,a.7,1,,,,0,FATAL,58P01,"could not load library",,,,,,"SELECT 1",,""")]
    [InlineData("""{"timestamp":"2026-01-02 UTC","error_severity":"FATAL","message":"could not load library"}""")]
    public void A_log_in_CSV_or_JSON_is_read_too(string line) =>
        Assert.Equal(new ServiceError("2026-01-02 UTC FATAL:  could not load library", true), ServiceError.In([line]));

    [Fact]
    public void Replay_from_the_archive_is_no_progress_while_the_stream_keeps_failing()
    {
        var service = new WatchedService(null!, s_node, NodeRole.Postgres, isAwaited: true);
        var error = ServiceError.In(["FATAL:  could not connect to the primary server: Connection refused"]);

        Assert.False(service.Evaluate("patroni", error, hasProgress: true, isDown: false).HasProgress);
        Assert.True(service.Evaluate("patroni", error, hasProgress: true, isDown: false).HasProgress);
    }

    [Fact]
    public void An_error_from_before_the_wait_is_shown_only_if_it_is_logged_again_or_names_a_cause()
    {
        Assert.Equal([0, 0, 1], Shown("1 ERROR: timed out", "1 ERROR: timed out", "2 ERROR: timed out"));
        Assert.Equal([1], Shown("FATAL:  could not write: No space left on device"));

        static IEnumerable<int> Shown(params string[] lines)
        {
            var service = new WatchedService(null!, s_node, NodeRole.Postgres, isAwaited: true);
            return [.. lines.Select(line => service.Evaluate("patroni", new(line, false), false, false).Errors.Count)];
        }
    }

    [Fact]
    public void A_lost_etcd_member_is_no_error_once_Patroni_has_continued_with_another()
    {
        const string Lost = "ERROR: Failed to get list of machines from https://etcd-1:2379/v3: MaxRetryError(timeout)";
        const string Loop = "INFO: Lock owner: pg-b; I am pg-b";

        Assert.Null(ServiceError.In([Lost, Loop]));
        Assert.Equal(Lost, ServiceError.In([Loop, Lost])?.Line);
    }

    [Fact]
    public void An_outage_of_etcd_is_no_error_once_Patroni_has_read_its_keys_again()
    {
        string[] outage =
        [
            "ERROR: KVCache.run EtcdConnectionFailed('No more machines in the cluster')", "ERROR: get_cluster",
            "patroni.utils.RetryFailedError: Exceeded retry deadline", "ERROR: Error communicating with DCS",
            "patroni.dcs.etcd3.Etcd3Error: Etcd is not responding properly",
        ];

        Assert.NotNull(ServiceError.In(outage));
        Assert.Null(ServiceError.In([.. outage, "INFO: no action. I am (b), a secondary, and following a leader (a)"]));
    }

    [Fact]
    public void A_wait_for_a_promotion_does_not_show_that_the_lost_primary_refuses_the_stream()
    {
        string[] log = ["FATAL:  could not connect to the primary server: Connection refused"];

        Assert.NotNull(new ServiceLog("patroni").ErrorIn(log, null));
        Assert.Null(new ServiceLog("patroni") { IgnoresStream = true }.ErrorIn(log, null));
    }

    [Theory]
    [InlineData(10, 6, false, false)]
    [InlineData(15, 6, false, true)]
    [InlineData(6, 6, true, true)]
    [InlineData(20, 30, true, false)]
    public void A_slow_call_of_archive_get_gets_more_time_until_one_has_hung(
        int age, int limit, bool hasHung, bool expected) =>
        Assert.Equal(expected, BypassWatch.Hangs(TimeSpan.FromSeconds(age), TimeSpan.FromSeconds(limit), hasHung));

    [Fact]
    public void Statements_and_passwords_are_not_shown()
    {
        Assert.Null(ServiceError.In(["ERROR:  syntax error at \"x\"", "STATEMENT:  SELECT 'cluster ID mismatch'"]));
        Assert.Equal("FATAL:  password=*** port=1", ServiceError.In(["FATAL:  password='a b' port=1"])?.Line);
    }

    [Theory]
    [InlineData("1 2 3", false, true, true)]
    [InlineData("1 1 1 1", false, true, false)]
    [InlineData("1 2 3", true, true, false)]
    [InlineData("1 2 3", false, false, false)]
    public void Only_an_awaited_service_that_repeats_its_error_without_progress_ends_the_wait(
        string times, bool hasProgress, bool isAwaited, bool expected)
    {
        var service = new WatchedService(null!, s_node, NodeRole.Postgres, isAwaited);

        var reports = times.Split(' ')
            .Select(time => service.Evaluate("patroni", new($"{time} FATAL", true), hasProgress, isDown: false));

        Assert.Equal(expected, reports.ToList()[^1].IsHopeless);
    }

    [Fact]
    public void An_upgrade_of_Zabbix_is_progress_until_a_patch_fails()
    {
        var service = new WatchedService(null!, s_node, NodeRole.ZabbixServer, isAwaited: true);
        WaitReport Read(string log, bool isDown) =>
            service.Evaluate("zabbix-server", ZabbixServerLog.ErrorIn(log), hasProgress: false, isDown);

        var running = Read(ZabbixStartLogTests.Upgrading(), isDown: false);
        var failed = Enumerable.Range(0, 3).Select(_ => Read(ZabbixStartLogTests.Recorded("view"), true)).ToList()[^1];

        Assert.True(running is { HasProgress: true, Errors: [] });
        Assert.Contains("40%", running.Activity, StringComparison.Ordinal);
        Assert.True(failed.IsHopeless);
        Assert.Matches("06010097.*DETAIL:  view report_a", Assert.Single(failed.Errors));
    }

    [Fact]
    public void A_copy_is_progress_and_a_crash_loop_is_none()
    {
        var traffic = new UnitTraffic(s_node, "patroni");

        Assert.False(traffic.HasGrown(["1 9000000", "2 5000000"]));
        Assert.False(traffic.HasGrown(["1 9004000", "3 7000000"]));
        Assert.True(traffic.HasGrown(["1 9008000", "3 9000000"]));
    }
}
