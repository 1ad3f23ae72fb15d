using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Zabbix;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class PredictSurvivalTests
{
    private static readonly SampleDeployment s_healthy = new();

    [Theory]
    [InlineData("B", "site A", CheckStatus.Pass, "pg-siteB", null)]
    [InlineData("B", "site B", CheckStatus.Fail, null, "Invoke-DrFailover -To A -Fenced B")]
    [InlineData("B", "link A-B", CheckStatus.Pass, "pg-siteB", null)]
    [InlineData("A", "site A", CheckStatus.Fail, null, "Invoke-DrFailover -To B -Fenced A")]
    [InlineData("A", "site B", CheckStatus.Pass, "pg-siteA", null)]
    [InlineData("A", "link A-B", CheckStatus.Pass, "pg-siteA", null)]
    [InlineData("C", "site A", CheckStatus.Pass, "pg-siteB", null)]
    [InlineData("C", "site B", CheckStatus.Pass, "pg-siteA", null)]
    [InlineData("C", "site C", CheckStatus.Pass, "pg-siteA", null)]
    [InlineData("C", "link A-B", CheckStatus.Pass, "pg-siteA", null)]
    public void The_place_of_the_third_etcd_member_decides_who_survives_alone(
        string third, string lost, CheckStatus status, string? primary, string? command)
    {
        var survival = Of(s_healthy with { Third = third }, lost);

        Assert.Equal((status, primary, command), (survival.Status, survival.Primary, survival.Remediation));
        Assert.Equal(0, survival.LossBytes);
        Assert.Equal(command is null, survival.Outage is not null);
    }

    // The standby that is cut off keeps its key in etcd.
    [Theory]
    [InlineData("C", 60, 65)]
    [InlineData("C", 10, 15)]
    [InlineData("A", 60, 25)]
    public void Commits_wait_longer_for_a_standby_that_still_reaches_etcd(string third, int timeout, int outage)
    {
        var state = (s_healthy with { Third = third }).Where(
            A, one => one with { Facts = new(one.Facts.Value! with { StandbyTimeout = new(0, 0, timeout) }) });

        Assert.Equal(TimeSpan.FromSeconds(outage), Of(state, "link A-B").Outage);
    }

    [Fact]
    public void Each_single_node_may_be_lost() => Assert.All(
        PredictSurvival.Of(s_healthy).Where(one => !one.Lost.Contains(' ')),
        one => Assert.Equal(CheckStatus.Pass, one.Status));

    [Fact]
    public void Asynchronous_replication_can_lose_the_last_commits()
    {
        var survival = Of(s_healthy with { Config = """ "synchronous_mode": false """, Lag = 4096 }, "site A");

        Assert.Equal((CheckStatus.Warn, B, 4096), (survival.Status, survival.Primary, survival.LossBytes));
    }

    [Theory]
    [InlineData("local", null, null, "the server's configuration")]
    [InlineData("on", "zabbix", null, "ALTER ROLE")]
    [InlineData("on", "", null, "ALTER DATABASE")]
    [InlineData("on", null, "off", "connect_query")]
    public void Commits_that_do_not_wait_can_be_lost(string ofServer, string? role, string? pooled, string place)
    {
        var settings = new CommitSettings(ofServer, role is null ? [] : [new(role, true, "off")], ["zabbix"]);
        var state = s_healthy.Where(A, one => one with
        {
            Facts = new(one.Facts.Value! with { Commits = new(settings) }),
            PoolerCommits = new(pooled is null ? [] : [pooled]),
        });

        var survival = Of(state, "site A");

        Assert.Equal((CheckStatus.Warn, null), (survival.Status, survival.LossBytes));
        Assert.Contains(place, survival.Finding, StringComparison.Ordinal);
        Assert.Empty(DescribeStatus.Of(state).SyncStandbys!);
    }

    [Fact]
    public void The_setting_of_another_role_or_a_stronger_one_loses_nothing()
    {
        CommitOverride[] overrides = [new("reports", false, "off"), new("zabbix", false, "on"), new("", true, "off")];
        var settings = new CommitSettings("off", overrides, ["reports", "zabbix"]);
        var state = s_healthy.Where(
            A, one => one with { Facts = new(one.Facts.Value! with { Commits = new(settings) }) });

        Assert.Equal(0, Of(state, "site A").LossBytes);
    }

    [Theory]
    [InlineData(""" "tags": { "nofailover": true } """, "", "nofailover")]
    [InlineData(""" "tags": { "nofailover": "false" } """, "", "nofailover")]
    [InlineData(""" "tags": { "failover_priority": 0 } """, "", "failover_priority")]
    [InlineData(""" "watchdog_failed": true """, "", "watchdog")]
    [InlineData(""" "state": "stopped" """, "", "Stopped")]
    [InlineData(""" "database_system_identifier": "8" """, "", "another database")]
    [InlineData(""" "xlog": { "received_location": 1 } """, "", "maximum_lag_on_failover")]
    [InlineData(""" "timeline": 1 """, """ "check_timeline": true """, "check_timeline")]
    [InlineData("", """ "pause": true """, "paused")]
    [InlineData("", """ "standby_cluster": { "host": "other" } """, "standby cluster")]
    public void No_failover_is_promised_that_Patroni_would_not_make(string status, string config, string reason)
    {
        var survival = Of(s_healthy with { StandbyStatus = status, Config = config }, "site A");

        Assert.Equal((CheckStatus.Fail, null, null), (survival.Status, survival.Primary, survival.Outage));
        Assert.Contains(reason, survival.Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(""" "tags": { "failover_priority": 0 } """, "3.0.2")]
    [InlineData(""" "tags": { "failover_priority": 0, "nofailover": false } """, "4.1.0")]
    [InlineData(""" "timeline": 1 """, "4.1.0")]
    public void What_Patroni_ignores_bars_nobody(string status, string version) => Assert.Equal(
        CheckStatus.Pass, Of(s_healthy with { StandbyStatus = status, PatroniVersion = version }, "site A").Status);

    [Fact]
    public void Patroni_does_not_promote_a_standby_that_is_not_synchronous()
    {
        var survival = Of(s_healthy with { IsStandbySynchronous = false }, "site A");

        Assert.Equal((CheckStatus.Fail, "Invoke-DrFailover -To B -Force"), (survival.Status, survival.Remediation));
        Assert.True(survival.HasQuorum);
    }

    [Theory]
    [InlineData("2.18", "timescale", "its package of timescaledb is 2.18")]
    [InlineData(null, "timescale", "its package of timescaledb is missing")]
    [InlineData("2.19", "apache", "timescaledb.license is apache")]
    public void A_standby_with_other_software_cannot_serve(string? packaged, string license, string reason)
    {
        var software = new DatabaseSoftware([new("timescaledb", "2.19", packaged)], license);

        var survival = Of(s_healthy.Where(B, one => one with { Software = new(software) }), "site A");

        Assert.Equal(CheckStatus.Fail, survival.Status);
        Assert.Contains(reason, survival.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void Zabbix_needs_a_way_to_the_new_primary()
    {
        var direct = new ZabbixServerSettings("ha-B", "zabbix", [new("pg-siteA.example", 5432)]);
        DeploymentState[] states =
        [
            s_healthy.Where(all => all with { Zabbix = [all.Zabbix[0], new(all.Zabbix[1].Node, new(direct))] }),
            s_healthy.Where(B, one => one with { Listeners = new([(5432, true)]) }),
            s_healthy with { Stopped = ["zbx-siteB"] },
        ];

        Assert.All(states, state => Assert.Equal(CheckStatus.Fail, Of(state, "site A").Status));
    }

    [Fact]
    public void A_standby_that_is_named_only_for_the_primary_blocks_commits_after_a_failover()
    {
        var named = s_healthy with
        {
            Config = """
                "synchronous_mode": false, "postgresql": {"parameters_primary": {"synchronous_standby_names": "*"}}
                """,
        };

        var loss = Of(named, "site A");

        Assert.Equal(CheckStatus.Fail, loss.Status);
        Assert.Matches("-Setting .* parameters_primary = @{ synchronous_standby_names = .null }", loss.Remediation);
    }

    [Fact]
    public void Strict_synchronous_mode_accepts_no_commit_after_the_last_standby_is_lost()
    {
        var strict = s_healthy with { Config = """ "synchronous_mode_strict": true """ };
        string[] losses = ["site A", B];

        Assert.All(
            losses,
            lost => Assert.Equal(
                (CheckStatus.Fail, "Set-PatroniConfiguration -SynchronousModeStrict:$false"),
                (Of(strict, lost).Status, Of(strict, lost).Remediation)));
        Assert.Equal(CheckStatus.Pass, Of(strict, "etcd-1").Status);
        Assert.StartsWith(
            "pg-siteA cannot commit transactions", ScenarioRules.Of(strict.Without(B)).Title, StringComparison.Ordinal);
    }

    [Fact]
    public void Where_a_member_of_etcd_is_down_already_the_next_one_ends_the_service()
    {
        var weak = s_healthy.Without("etcd-1");
        var survival = Of(weak, "etcd-2");

        Assert.Equal(
            (CheckStatus.Fail, false, "Repair-EtcdQuorum -Fenced etcd-1,etcd-2"),
            (survival.Status, survival.HasQuorum, survival.Remediation));
        Assert.Equal(CheckStatus.Pass, Of(weak with { Config = """ "failsafe_mode": true """ }, "etcd-2").Status);
    }

    [Fact]
    public void A_voter_that_never_started_counts_against_the_quorum()
    {
        var survival = Of(s_healthy with { HasUnstartedVoter = true }, "site A");

        Assert.Equal((CheckStatus.Fail, false), (survival.Status, survival.HasQuorum));
    }

    [Fact]
    public void Without_a_primary_nothing_is_predicted() => Assert.All(
        PredictSurvival.Of(s_healthy.WithoutSite("A")), one => Assert.Equal(CheckStatus.Error, one.Status));

    [Fact]
    public void A_script_that_may_forbid_the_promotion_is_no_pass()
    {
        var survival = Of(With(s_healthy, B, new() { HasPrePromote = true }), "site A");

        Assert.Equal((CheckStatus.Warn, B), (survival.Status, survival.Primary));
        Assert.Contains("pre_promote", survival.Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(B, "etcd-1.example", "site A", CheckStatus.Fail)]
    [InlineData(B, "etcd-2.example", "site A", CheckStatus.Pass)]
    [InlineData(B, "balancer.example", "site A", CheckStatus.Pass)]
    [InlineData(A, "etcd-1.example", "etcd-1", CheckStatus.Fail)]
    public void With_use_proxies_Patroni_needs_the_hosts_that_it_names(
        string server, string host, string lost, CheckStatus status) =>
        Assert.Equal(status, Of(With(s_healthy, server, new() { EtcdHosts = [host] }), lost).Status);

    [Theory]
    [InlineData("10.0.0.0/8", CheckStatus.Error)]
    [InlineData("pg-siteA.example", CheckStatus.Pass)]
    public void Failsafe_mode_needs_a_standby_that_lets_the_primary_in(string allowed, CheckStatus status)
    {
        var fragile = s_healthy.Without("etcd-3") with { Config = """ "failsafe_mode": true """ };

        Assert.Equal(status, Of(With(fragile, B, new() { Allowlist = [allowed] }), "etcd-2").Status);
    }

    [Fact]
    public void No_loss_is_survived_while_no_Zabbix_server_runs() => Assert.Equal(
        CheckStatus.Fail, Of(s_healthy with { Stopped = ["zbx-siteA", "zbx-siteB"] }, "etcd-1").Status);

    [Fact]
    public void A_standby_on_which_a_query_fails_cannot_serve()
    {
        var failure = DrException.Of(DrErrorKind.Remote, B, "A query", "no library", "", id: "PostgresQueryFailed");

        var survival = Of(s_healthy.Where(B, one => one with { Software = new(null, failure) }), "site A");

        Assert.Equal(CheckStatus.Fail, survival.Status);
        Assert.Contains("no library", survival.Finding, StringComparison.Ordinal);
    }

    private static DeploymentState With(SampleDeployment sample, string server, MemberSettings settings) =>
        sample.Where(server, one => one with { Settings = new(settings) });

    private static DrSurvival Of(DeploymentState state, string lost) =>
        Assert.Single(PredictSurvival.Of(state), one => one.Lost == lost);
}
