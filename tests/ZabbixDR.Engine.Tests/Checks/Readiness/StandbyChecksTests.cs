using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Recovery;
using ZabbixDR.Engine.Checks.Readiness.Zabbix;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class StandbyChecksTests
{
    [Theory]
    [InlineData(2, 3, 4, 0, 4, CheckStatus.Pass)]
    [InlineData(2, 3, 4, 0, 90, CheckStatus.Fail)]
    [InlineData(2, 3, 4, 1, 4, CheckStatus.Fail)]
    [InlineData(2, 3, 30, 0, 4, CheckStatus.Fail)]
    [InlineData(1, 3, 4, 1, 4, CheckStatus.Pass)]
    public void Another_Zabbix_server_stands_by(
        int servers, int first, int firstAge, int second, int secondAge, CheckStatus expected) =>
        Assert.Equal(
            expected, ZabbixServers.Evaluate(servers, [Node(first, firstAge), Node(second, secondAge)]).Status);

    [Fact]
    public void A_timeline_above_the_clusters_is_named_with_its_file()
    {
        var effect = LayoutAdvice.SingleServer.ForeignTimeline;
        var finding = RecoveryTimeline.Evaluate(
            2, [new NewerTimeline(3, "archive/zabbix/17-1/00000003.history", 1)], null, effect);

        Assert.Equal(
            (CheckStatus.Fail, "archive/zabbix/17-1/00000003.history in repository 1"),
            (finding.Status, finding.Actual));
        Assert.DoesNotContain("service down", finding.Finding, StringComparison.Ordinal);
        Assert.Equal(CheckStatus.Pass, RecoveryTimeline.Evaluate(2, [], null, effect).Status);
        Assert.Equal(
            "the database is on timeline 2, and the archive has no newer one",
            RecoveryTimeline.Evaluate(2, [], null, effect).Finding);
        Assert.Equal(
            CheckStatus.Fail,
            RecoveryTimeline.Evaluate(
                2, [], "a copy of the database has archived a timeline with the same number", effect).Status);
    }

    private static ZabbixHaNode Node(int status, int age) => new()
    {
        Name = $"server-{status}",
        Address = "10.0.0.1",
        Port = 10051,
        Status = (ZabbixHaStatus)status,
        LastAccess = DateTimeOffset.UnixEpoch,
        Age = TimeSpan.FromSeconds(age),
        FailoverDelay = TimeSpan.FromMinutes(1),
        ReadFrom = "pg-siteA",
    };
}
