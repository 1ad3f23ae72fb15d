using ZabbixDR.Engine.Checks.Readiness.Configuration;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Status;

/// <summary>A load balancer on a host without roles, or beside a role.</summary>
public sealed class LostAuxiliaryTests
{
    private const string Haproxy = "haproxy.service";

    private static readonly SampleDeployment s_healthy = new();
    private static readonly AuxiliaryReading s_empty = new([], [Haproxy]) { Archive = "good" };

    [Fact]
    public void Everything_runs_if_the_services_of_its_archive_were_seen_to_be_active() =>
        Assert.True(Judge(s_healthy, new(Running("active"))).IsHealthy);

    [Fact]
    public void An_empty_load_balancer_is_named_and_rebuilt()
    {
        var scenario = Judge(s_healthy, new(s_empty));

        Assert.Equal("No data or no configuration on lb (haproxy.service)", scenario.Title);
        Assert.Equal("Restore-DrSite -Node lb", scenario.Next);
        Assert.Contains("Backup-DrConfiguration -AcceptServiceRemoval lb", scenario.Note, StringComparison.Ordinal);
    }

    [Fact]
    public void It_is_rebuilt_together_with_the_other_lost_hosts() => Assert.Equal(
        "Restore-DrSite -Node lb,pg-siteB", Judge(s_healthy with { Bare = [SampleDeployment.B] }, new(s_empty)).Next);

    [Fact]
    public void A_load_balancer_beside_a_working_role_is_named_alone()
    {
        var state = s_healthy.WhereNode(SampleDeployment.A, node => node with { Companions = new(s_empty) });

        Assert.Equal("No data or no configuration on pg-siteA (haproxy.service)", ScenarioRules.Of(state).Title);
    }

    // Restore-DrConfiguration starts no service, and has nothing to do if the files are in place.
    [Fact]
    public void Each_advice_for_a_lost_service_of_a_single_server_is_the_command_that_starts_it()
    {
        const string Command = "Restore-DrSite";
        var (lost, elsewhere) = (s_empty with { Lost = ["nginx.service"] }, s_empty with { Lost = [] });

        Assert.StartsWith(Command, Of(lost).Next, StringComparison.Ordinal);
        Assert.Contains(Command, Of(elsewhere with { LostWithoutArchive = [Haproxy] }).Decision);
        Assert.Contains(Command, ConfigurationCurrent.RemedyForLostServices(SampleServer.Host, lost));

        static DrScenario Of(AuxiliaryReading found) => ScenarioRules.Of(
            SampleServer.Running.WithNode(SampleServer.Host, node => node with { Companions = new(found) }));
    }

    [Theory]
    [InlineData("inactive", 0, "is not running", "systemctl start haproxy")]
    [InlineData("failed", 0, "is not running", "systemctl start haproxy")]
    [InlineData("activating", 9, "keeps restarting", "-u haproxy.service")]
    [InlineData("active", 9, "keeps restarting", "-u haproxy.service")]
    public void A_service_that_is_down_is_named(string state, int restarts, string title, string next)
    {
        var scenario = Judge(s_healthy, new(Running(state, restarts)));

        Assert.Equal($"haproxy.service on lb {title}", scenario.Title);
        Assert.EndsWith(next, scenario.Next, StringComparison.Ordinal);
    }

    // journalctl -u haproxy, with HAProxy 3.0.11.
    [Fact]
    public void The_cause_is_the_line_that_HAProxy_cannot_parse()
    {
        var error = ServiceError.In(
        [
            "haproxy[4070]: [ALERT]    (4070) : config : parsing [/etc/haproxy/haproxy.cfg:22] : unknown keyword "
                + "'nonsense' in 'listen' section",
            "systemd[1]: haproxy.service: Failed with result 'exit-code'.",
        ]);
        var service = Running("activating", 12).Services[0] with { Error = new(error) };

        var scenario = Judge(s_healthy, new(new([service], [])));

        Assert.Contains("haproxy.cfg:22", scenario.Cause, StringComparison.Ordinal);
        Assert.EndsWith("systemctl restart haproxy", scenario.Next, StringComparison.Ordinal);
    }

    [Fact]
    public void While_Zabbix_has_no_database_the_load_balancer_comes_before_the_log_of_Zabbix()
    {
        var state = s_healthy.Where(SampleDeployment.A, server => server with
        {
            HaNodes = new([.. server.HaNodes.Value!.Select(one => one with { Age = TimeSpan.FromMinutes(9) })]),
        });

        var scenario = Judge(state, new(s_empty));

        Assert.StartsWith("Nothing is monitored. No data or no", scenario.Title, StringComparison.Ordinal);
        Assert.Equal("Restore-DrSite -Node lb", scenario.Next);
    }

    [Fact]
    public void Without_evidence_about_its_services_not_everything_is_known_to_run()
    {
        Fact<AuxiliaryReading>[] readings =
        [
            new(null, SampleAnswers.Silence),
            new(new([], [])),
            new(new([], []) { Archive = "empty", LostWithoutArchive = [Haproxy] }),
        ];

        Assert.All(readings, reading => Assert.False(Judge(s_healthy, reading).IsHealthy));
    }

    // The fields are those of service-state.sh: the unit was last started 2 s ago.
    private static AuxiliaryReading Running(string state, int restarts = 0)
    {
        var service = ServiceReading.Parse(NodeRole.Frontend, Haproxy, [state, "2", $"{restarts}", "-", "-", "2", "-"]);
        return new([service], []) { Archive = "good" };
    }

    private static DrScenario Judge(DeploymentState state, Fact<AuxiliaryReading> services)
    {
        var balancer = new NodeReading(new("lb", "A", "10.1.0.9", null, []), NodeState.Reachable, null)
        {
            IsOn = true,
            Uptime = TimeSpan.FromDays(1),
            Companions = services,
        };
        return ScenarioRules.Of(new(state.Readings with { Nodes = [.. state.Nodes, balancer] }));
    }
}
