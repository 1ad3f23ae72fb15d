using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Zabbix;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

/// <summary>A wrong clock is named as such, and neither causes nor hides the report of an outage.</summary>
public sealed class WrongClockTests
{
    private const string Active = "zbx-siteA";
    private static readonly TimeSpan s_jump = TimeSpan.FromHours(5);
    private static readonly SampleDeployment s_healthy = new();

    [Theory]
    [InlineData(A, 5, "The clock of the primary pg-siteA is 5 h ahead")]
    [InlineData(B, -5, "The clock of pg-siteB is 5 h behind")]
    public void The_server_with_the_wrong_clock_is_named(string server, int hours, string title)
    {
        var scenario = ScenarioRules.Of(
            s_healthy.WhereFacts(server, facts => facts with { Skew = TimeSpan.FromHours(hours) }));

        Assert.Equal((title, "Test-DrReadiness node.clock"), (scenario.Title, scenario.Next));
    }

    [Theory]
    [InlineData(301, "The clock of zbx-siteA is 5 h ahead")]
    [InlineData(20, "Nothing is monitored. The active Zabbix server has stored no value for 20 min")]
    public void A_jump_of_the_Zabbix_hosts_clock_explains_only_an_age_of_that_size(int minutes, string title)
    {
        var state = WithoutValues(minutes).WithNode(Active, node => node with { Skew = s_jump });

        Assert.Equal(title, ScenarioRules.Of(state).Title);
    }

    [Fact]
    public void Servers_may_disagree_although_each_is_close_to_the_management_host()
    {
        var state = s_healthy.WhereFacts(A, facts => facts with { Skew = TimeSpan.FromMinutes(3) })
            .WithServer(B, one => one with { Facts = new(one.Facts.Value! with { Skew = TimeSpan.FromMinutes(-4) }) });

        Assert.Equal("The clock of pg-siteB is 4 min behind", ScenarioRules.Of(state).Title);
    }

    [Fact]
    public void A_wrong_clock_on_the_management_host_is_only_a_note()
    {
        var state = s_healthy.WhereFacts(A, facts => facts with { Skew = s_jump })
            .WithServer(B, one => one with { Facts = new(one.Facts.Value! with { Skew = s_jump }) });

        var scenario = ScenarioRules.Of(state);

        Assert.True(scenario.IsHealthy);
        Assert.Contains("management host is 5 h behind", scenario.Note, StringComparison.Ordinal);
    }

    [Fact]
    public void A_heartbeat_that_is_dated_in_the_future_does_not_prove_that_Zabbix_runs()
    {
        var state = s_healthy.Where(A, one => one with
        {
            HaNodes = new([.. one.HaNodes.Value!.Select(report => report with { Age = -s_jump })]),
        });

        Assert.StartsWith("Nothing is monitored", ScenarioRules.Of(state).Title, StringComparison.Ordinal);
    }

    [Fact]
    public void Patronis_last_contact_with_etcd_is_measured_by_its_own_clock()
    {
        DeploymentState Seen(TimeSpan skew) => s_healthy.Where(A, one => one with
        {
            Facts = new(one.Facts.Value! with { Skew = skew }),
            Patroni = one.Patroni with
            {
                Status = one.Patroni.Status! with { DcsLastSeen = (Now + skew).ToUnixTimeSeconds() - 60 },
            },
        });

        Assert.All(
            [Seen(s_jump), Seen(-s_jump)],
            state => Assert.Equal(TimeSpan.FromMinutes(1), new Situation(state).DcsAge(state.Server(A))));
    }

    [Fact]
    public void A_standby_whose_clock_is_ahead_still_shows_that_the_primary_writes()
    {
        var state = s_healthy.Without(A).Where(B, one => one with
        {
            Facts = new(one.Facts.Value! with { Skew = s_jump }),
            HaNodes = new([.. one.HaNodes.Value!.Select(report => report with { Age = s_jump })]),
        });

        Assert.Equal(TimeSpan.Zero, new Situation(state).WriteAge);
    }

    [Fact]
    public void Only_an_error_of_the_database_is_the_cause_of_missing_values()
    {
        var error = ServiceError.Of("cannot send list of active checks", isPermanent: false);
        var state = WithoutValues(20).WithService(Active, unit => unit with { Error = new(error) });

        Assert.Null(ScenarioRules.Of(state).Cause);
    }

    [Fact]
    public void The_resolvers_complaint_at_each_start_is_no_error() => Assert.Null(ZabbixServerLog.ErrorIn(
        "   412:20270103:074512.118 cannot parse resolv.conf result: failed to open file\n"));

    [Fact]
    public void A_host_that_is_off_is_not_blamed_while_a_standby_waits_for_the_failover_delay()
    {
        var state = s_healthy.Without("etcd-1").Where(A, one => one with
        {
            HaNodes = new([.. one.HaNodes.Value!.Select(report => report with { Status = ZabbixHaStatus.Standby })]),
        });

        Assert.Equal(
            "Nothing is monitored until a standby Zabbix server takes over. Also: etcd-1 does not answer",
            ScenarioRules.Of(state).Title);
    }

    private static DeploymentState WithoutValues(int minutes) =>
        s_healthy.Where(all => all with { Collection = new(new ZabbixCollection(TimeSpan.FromMinutes(minutes))) });
}
