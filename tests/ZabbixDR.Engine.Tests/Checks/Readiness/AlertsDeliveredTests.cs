using ZabbixDR.Engine.Checks.Readiness.Zabbix;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class AlertsDeliveredTests
{
    private static readonly DeploymentState s_running = SampleServer.Running;

    // The numbers are ages in hours.
    [Theory]
    [InlineData(2, 1, 1, null, CheckStatus.Pass)]
    [InlineData(2, 1, 3, null, CheckStatus.Warn)]
    [InlineData(30, 1, 1, null, CheckStatus.Warn)]
    [InlineData(null, 1, 1, null, CheckStatus.Warn)]
    [InlineData(3, 1, 1, 2, CheckStatus.Fail)]
    [InlineData(90, 1, 1, 2, CheckStatus.Fail)]
    [InlineData(5, 4, 2, 2, CheckStatus.Warn)]
    [InlineData(null, 1, 1, 2, CheckStatus.Warn)]
    [InlineData(2, 1, 3, 9, CheckStatus.Warn)]
    [InlineData(90, 1, 0, 2, CheckStatus.Warn)]
    public void Only_failures_that_began_with_a_rebuild_stop_a_gate(
        int? sent, int firstFailed, int events, int? rebuilt, CheckStatus expected) => Assert.Equal(
        expected, Assert.Single(AlertsDelivered.Of(Alerts(sent, firstFailed, events, rebuilt), s_running.At)).Status);

    [Fact]
    public void A_finding_ends_a_day_after_the_last_failure() =>
        Assert.Empty(AlertsDelivered.Of(Alerts(null, 1, 9, null), s_running.At.AddHours(23)));

    [Fact]
    public void The_scenario_quotes_the_error_and_advises_no_change()
    {
        var scenario = Judge(s_running);

        Assert.Equal(("Alerts of the media type Pager fail", false), (scenario.Title, scenario.IsHealthy));
        Assert.EndsWith("sendmail: not found", scenario.Cause, StringComparison.Ordinal);
        Assert.Equal("Test-DrReadiness zabbix.alerts", scenario.Next);
    }

    [Fact]
    public void Every_other_fault_comes_first()
    {
        var state = s_running.WithFacts(
            facts => facts with { Archiver = facts.Archiver with { ArchiveMode = PgArchiveMode.Off } });

        Assert.Equal(ScenarioRules.Of(state).Title, Judge(state).Title);
    }

    [Fact]
    public void An_accepted_warning_is_only_noted()
    {
        var accepted = new AcceptedFinding("zabbix.alerts", CheckStatus.Warn, "known", s_running.At.AddDays(1));
        var topology = s_running.Topology with { Readiness = new() { Accepted = [accepted] } };

        var scenario = Judge(new(s_running.Readings with { Topology = topology }));

        Assert.True(scenario.IsHealthy);
        Assert.Contains("accepts that all recent alerts of Pager have failed", scenario.Note, StringComparison.Ordinal);
    }

    [Fact]
    public void Alerts_that_cannot_be_read_are_not_taken_for_delivered() => Assert.False(
        ScenarioRules.Of(new(s_running.Readings with { Alerts = new(null, SampleAnswers.Silence) })).IsHealthy);

    [Theory]
    [InlineData("POST https://hooks.example/services/T0/B0/abc failed", "POST https://hooks.example/******** failed")]
    [InlineData("https://bob:pw1@chat.example?k=v", "https://bob:********@chat.example?********")]
    [InlineData("exceeded with url: /hook/abc (refused)", "exceeded with url: /******** (refused)")]
    [InlineData("bot 1234:AAH-dqTcvCH1vGWJxf_SeofSAs0K5 is unknown", "bot 1234:******** is unknown")]
    [InlineData("Traceback:\n  File \"/opt/a.py\"\n\u001b[1mError", "Traceback: File \"/opt/a.py\" ?[1mError")]
    [InlineData("\"/usr/lib/zabbix/alertscripts/notify_office365_teams_channel.sh\": [2] No such file", null)]
    [InlineData("Unsupported item key.", null)]
    public void An_error_is_quoted_on_one_line_without_secrets(string error, string? quoted) =>
        Assert.Equal(quoted ?? error, SecretText.Quote(error));

    private static DrScenario Judge(DeploymentState state) =>
        ScenarioRules.Of(new(state.Readings with { Alerts = new(Alerts(null, 1, 1, null)) }));

    private static AlertReading Alerts(int? sent, int firstFailed, int events, int? rebuilt) => new(
        [new("Pager", Time(sent), Time(1)!.Value, 4, events, Time(firstFailed), "sendmail: not found")],
        "db",
        rebuilt is { } hours ? s_running.At.AddHours(-hours) : null);

    private static long? Time(int? hoursAgo) => s_running.At.ToUnixTimeSeconds() - (hoursAgo * 3600);
}
