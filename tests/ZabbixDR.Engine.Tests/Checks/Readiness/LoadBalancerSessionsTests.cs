using ZabbixDR.Engine.Checks.Readiness.Configuration;
using ZabbixDR.Engine.Checks.Readiness.Zabbix;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class LoadBalancerSessionsTests
{
    [Theory]
    [InlineData("defaults|listen primary| /primary|shutdown-sessions", CheckStatus.Pass)]
    [InlineData("defaults|shutdown-sessions|backend primary| /master", CheckStatus.Pass)]
    [InlineData("defaults|listen primary| /primary|listen replicas|shutdown-sessions", CheckStatus.Warn)]
    [InlineData("defaults|backend web", CheckStatus.Skipped)]
    [InlineData("", CheckStatus.Skipped)]
    public void The_section_that_asks_for_the_primary_must_close_its_sessions(string words, CheckStatus status)
    {
        Assert.Equal(status, Assert.Single(Rows(words, new([], []))).Status);
    }

    [Fact]
    public void A_load_balancer_that_is_lost_or_stopped_fails_instead_of_having_no_result()
    {
        var stopped = new ServiceReading(NodeRole.Frontend, "keepalived.service", "failed", TimeSpan.FromDays(1));

        var rows = Rows("", new([stopped], ["haproxy.service", "nginx.service"]));

        Assert.Equal(["Fail lost", "Fail failed"], rows.Select(row => $"{row.Status} {row.Actual}"));
    }

    [Fact]
    public void A_node_that_has_lost_a_service_is_not_as_in_its_archive()
    {
        var lost = new NodeChanges([], new([], ["nginx.service"]));

        var row = Assert.Single(new ConfigurationCurrent().Rows(new SampleDeployment(), new([new("lb", lost)])));

        Assert.Equal(CheckStatus.Fail, row.Status);
        Assert.Contains("Restore-DrSite -Node lb", row.Remediation, StringComparison.Ordinal);
    }

    // A script's settings or a crontab may have changed: only Compare-DrConfiguration reads those.
    [Fact]
    public void An_unchanged_node_passes_only_for_the_files_that_were_compared()
    {
        var same = new NodeChanges([], new([], []));

        var row = Assert.Single(new ConfigurationCurrent().Rows(new SampleDeployment(), new([new("lb", same)])));

        Assert.Equal(CheckStatus.Pass, row.Status);
        Assert.Contains("main files", row.Finding, StringComparison.Ordinal);
    }

    private static List<DrCheck> Rows(string words, AuxiliaryReading services) =>
        new LoadBalancerSessions().Rows(new SampleDeployment(), [new("node", new(words.Split('|'), services))]);
}
