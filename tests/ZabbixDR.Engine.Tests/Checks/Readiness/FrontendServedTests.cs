using System.Text.Json;
using ZabbixDR.Engine.Checks.Readiness.Zabbix;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

/// <summary>The recorded files are answers of ask-frontend.py, with Zabbix 7.0 unless their name says 6.0.</summary>
public sealed class FrontendServedTests
{
    private static readonly DrTopologyNode s_node = new("web", "A", "10.1.0.9", null, []);

    [Theory]
    [InlineData("login", CheckStatus.Pass, "shows the login page")]
    [InlineData("no-driver", CheckStatus.Fail, "\"Configuration file error: DB type \"POSTGRESQL\" is not supported")]
    [InlineData("database-error", CheckStatus.Fail, "\"Database error: Error connecting to database")]
    [InlineData("database-error-6.0", CheckStatus.Fail, "\"Database error: The Zabbix database version")]
    [InlineData("setup", CheckStatus.Skipped, "has no zabbix.conf.php")]
    [InlineData("no-php", CheckStatus.Fail, "502")]
    [InlineData("maintenance", CheckStatus.Skipped, "\"Zabbix is under maintenance.\"")]
    [InlineData("access-rule", CheckStatus.Skipped, "403")]
    public void A_page_is_recognised_and_quoted(string name, CheckStatus status, string finding)
    {
        var result = Assert.Single(FrontendServed.Of(s_node, Read(name), null));

        Assert.Equal(status, result.Status);
        Assert.Contains(finding, result.Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(301, "https://z/", "", "no-php", CheckStatus.Fail)]
    [InlineData(200, "", "<?php", "access-rule", CheckStatus.Fail)]
    [InlineData(404, "", "", "access-rule", CheckStatus.Skipped)]
    public void Of_two_answers_the_one_that_proves_more_decides(
        int status, string location, string text, string other, CheckStatus expected)
    {
        var answer = new FrontendAnswer("apache2", "answered", "http://z:80/index.php", status, location, text);

        Assert.Equal(expected, FrontendServed.Of(s_node, [answer, .. Read(other)], null)[0].Status);
    }

    [Fact]
    public void The_login_page_outweighs_the_errors_of_other_virtual_hosts_and_web_servers() => Assert.Equal(
        CheckStatus.Pass,
        FrontendServed.Of(s_node, [new("apache2", "stopped"), .. Read("setup"), .. Read("login")], null)[0].Status);

    [Fact]
    public void A_disabled_web_server_is_a_fault_only_if_the_role_or_the_archive_asks_for_it()
    {
        FrontendAnswer[] off = [new("nginx", "disabled")];

        Assert.Empty(FrontendServed.Of(s_node, off, new([], [])));
        Assert.Equal(CheckStatus.Fail, FrontendServed.Of(s_node, off, new([], ["nginx.service"]))[0].Status);
        Assert.Equal(
            CheckStatus.Fail, FrontendServed.Of(s_node with { Roles = [NodeRole.Frontend] }, off, null)[0].Status);
    }

    [Fact]
    public void Of_two_web_servers_that_do_not_run_the_enabled_one_is_named() => Assert.Equal(
        "httpd is not running",
        FrontendServed.Of(s_node, [new("nginx", "disabled"), new("httpd", "stopped")], new([], ["nginx.service"]))[0]
            .Finding);

    [Fact]
    public void A_frontend_that_was_never_set_up_is_no_fault()
    {
        FrontendAnswer[] bare = [new("apache2", "unconfigured")];
        var none = new AuxiliaryReading([], []);

        Assert.Equal(CheckStatus.Skipped, FrontendServed.Of(s_node, bare, none)[0].Status);
        Assert.Equal(
            "Run Restore-DrConfiguration -Node web -Path '/etc/zabbix.conf.php'.",
            FrontendServed.Of(s_node, bare, none with { FrontendFile = "/etc/zabbix.conf.php" })[0].Remediation);
        Assert.Equal(
            CheckStatus.Fail, FrontendServed.Of(s_node with { Roles = [NodeRole.Frontend] }, bare, null)[0].Status);
    }

    [Fact]
    public void Not_everything_runs_while_PHP_lacks_the_driver()
    {
        var scenario = Judge("no-driver");

        Assert.Equal(("The frontend on db does not work", false), (scenario.Title, scenario.IsHealthy));
        Assert.Contains("php-pgsql", scenario.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void A_frontend_behind_an_access_rule_is_noted_as_not_known()
    {
        var scenario = Judge("access-rule");

        Assert.True(scenario.IsHealthy);
        Assert.Contains("On db, it is not known whether the frontend works", scenario.Note, StringComparison.Ordinal);
    }

    private static DrScenario Judge(string name) => ScenarioRules.Of(
        SampleServer.Running.WithNode(SampleServer.Host, node => node with { Frontend = new(Read(name)) }));

    private static FrontendAnswer[] Read(string name) =>
    [
        .. File.ReadLines($"Checks/Readiness/Recorded/frontend/{name}.jsonl")
            .Select(line => JsonSerializer.Deserialize<FrontendAnswer>(line)!),
    ];
}
