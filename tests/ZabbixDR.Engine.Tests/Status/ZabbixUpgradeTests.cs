using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Zabbix;
using static ZabbixDR.Engine.Tests.Zabbix.ZabbixStartLogTests;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class ZabbixUpgradeTests
{
    private const string Old = "6.0.14";
    private const string New = "7.0.22";
    private const string A = "zbx-siteA";
    private const string B = "zbx-siteB";

    private static readonly DeploymentState s_down = new SampleDeployment { Stopped = [A, B] };

    [Theory]
    [InlineData(New, "6.0", "has version 7.0.22, but the database has 6.0", "Install Zabbix 6.0.*take a backup")]
    [InlineData(Old, "7.0", "has version 6.0.14, but the database has 7.0", "Install Zabbix 7.0.*recover")]
    [InlineData(New, "6.1", "stopped halfway", "continues the upgrade.*roll back")]
    [InlineData(Old, "6.1", "stopped halfway", "Install the new version.*roll back")]
    public void A_server_that_does_not_fit_is_never_started_unasked(
        string release, string schema, string title, string decision)
    {
        var cluster = ScenarioRules.Of(With(With(s_down, A, release, schema), B, release, schema));
        var single = ScenarioRules.Of(With(SingleServer(), SampleServer.Host, release, schema));

        Assert.All([cluster, single], scenario =>
        {
            Assert.Matches($"^Nothing is monitored.*{title}", scenario.Title);
            Assert.Matches($"{decision}.*zabbix-upgrade.md", scenario.Decision);
            Assert.Equal("Get-DrScenario", scenario.Next);
        });
        Assert.Equal(release == New, cluster.Decision!.Contains("HANodeName", StringComparison.Ordinal));
        Assert.DoesNotContain("HANodeName", single.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void The_server_that_fits_is_started_first()
    {
        var scenario = ScenarioRules.Of(With(With(s_down, A, New, "6.0"), B, Old, "6.0"));

        Assert.Matches($"{B}.*systemctl start", $"{scenario.Title} {scenario.Next}");
        Assert.Matches($"{A} has version 7.0.22.*upgrades the database", scenario.Note);
    }

    [Fact]
    public void An_upgraded_standby_is_not_started()
    {
        var scenario = ScenarioRules.Of(With(new SampleDeployment { Stopped = [B] }, B, New, "6.0"));

        Assert.Equal($"The Zabbix server on {B} has version 7.0.22, but the database has 6.0", scenario.Title);
        Assert.Equal("Get-DrScenario", scenario.Next);
    }

    [Theory]
    [InlineData(true, "40% of the patches")]
    [InlineData(false, "see its log")]
    public void An_upgrade_in_progress_is_left_alone(bool hasLog, string progress)
    {
        var state = With(With(s_down, A, Old, "6.3"), B, New, "6.3", "active", hasLog ? Upgrading() : "");

        var scenario = ScenarioRules.Of(state);

        Assert.Matches($"{B} is upgrading the database: {progress}", scenario.Title);
        Assert.StartsWith("Wait.", scenario.Decision, StringComparison.Ordinal);
        Assert.Equal("Get-DrScenario", scenario.Next);
    }

    [Theory]
    [InlineData("failed")]
    [InlineData("active")]
    public void A_failed_patch_is_quoted_with_its_detail(string unit)
    {
        var scenario = ScenarioRules.Of(With(With(s_down, A, New, "6.1"), B, New, "6.1", unit, Recorded("view")));

        Assert.Contains("stopped halfway", scenario.Title, StringComparison.Ordinal);
        Assert.Matches("patch 06010097.*cannot drop column lastaccess.*DETAIL:  view report_a", scenario.Cause);
    }

    [Theory]
    [InlineData("postgres-6.0", "refuses PostgreSQL 17.12: it supports up to 15.x.*AllowUnsupportedDBVersions=1")]
    [InlineData("timescale-too-old", "Upgrade TimescaleDB. AllowUnsupportedDBVersions does not help")]
    public void A_refused_version_has_its_own_remedy(string log, string decision) => Assert.Matches(
        decision,
        ScenarioRules.Of(With(SingleServer(), SampleServer.Host, Old, "6.0", "failed", Recorded(log))).Decision);

    [Theory]
    [InlineData("view", New, "6.1", true)]
    [InlineData("view", New, "6.0", false)]
    [InlineData("postgres-6.0", "6.0.40", "6.0", false)]
    [InlineData("newer", Old, "7.0", true)]
    [InlineData("newer", Old, "6.0", false)]
    public void The_log_of_other_packages_or_other_data_does_not_count(
        string log, string release, string schema, bool counts) =>
        Assert.Equal(counts, new SchemaFit(release, Version.Parse(schema)).IsOf(ZabbixStartLog.Of(Recorded(log))));

    private static DeploymentState SingleServer() =>
        SampleServer.Running.WithServer(SampleServer.Host, server => server with { HaNodes = new([]) });

    private static DeploymentState With(
        DeploymentState state, string node, string release, string schema, string unit = "inactive", string log = "") =>
        state.WithService(node, service => service.Role != NodeRole.ZabbixServer ? service : service with
        {
            ActiveState = unit,
            Fit = new(new(release, Version.Parse(schema))),
            Error = new(ZabbixServerLog.ErrorIn(log)),
        });
}
