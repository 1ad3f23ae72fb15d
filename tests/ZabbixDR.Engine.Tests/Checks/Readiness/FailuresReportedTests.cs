using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Zabbix;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class FailuresReportedTests
{
    [Theory]
    [InlineData(null, null, CheckStatus.Warn)]
    [InlineData(null, false, CheckStatus.Warn)]
    [InlineData(null, true, CheckStatus.Pass)]
    [InlineData("/usr/local/sbin/page", null, CheckStatus.Pass)]
    public void It_is_a_finding_if_nobody_would_get_an_alert(string? hook, bool? hasAction, CheckStatus expected)
    {
        var rows = Evaluate(hook, hasAction is { } has ? new(has, "127.0.0.1,::1") : null);

        Assert.Equal(expected, Assert.Single(rows).Status);
    }

    [Fact]
    public void A_template_that_accepts_any_address_is_a_finding() => Assert.Equal(
        [CheckStatus.Pass, CheckStatus.Warn], Evaluate(null, new(true, "0.0.0.0/0,::/0")).Select(row => row.Status));

    private static IEnumerable<DrCheck> Evaluate(string? hook, FailuresReported.ReceivingHost? host)
    {
        var healthy = new SampleDeployment().Readings;
        var topology = healthy.Topology with { Monitoring = new() { Hook = hook } };
        return new FailuresReported()
            .Evaluate(new(healthy with { Topology = topology }), new(false, true, host), new CheckThresholds());
    }
}
