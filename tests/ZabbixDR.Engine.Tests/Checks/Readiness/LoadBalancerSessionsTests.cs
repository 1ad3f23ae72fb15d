using ZabbixDR.Engine.Checks.Readiness;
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
        var rows = new LoadBalancerSessions().Rows(new SampleDeployment(), [new("node", words.Split('|'))]);

        Assert.Equal(status, Assert.Single(rows).Status);
    }
}
