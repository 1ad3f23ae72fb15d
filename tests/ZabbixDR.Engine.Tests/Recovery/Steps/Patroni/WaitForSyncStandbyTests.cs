using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Patroni;

public sealed class WaitForSyncStandbyTests
{
    [Theory]
    [InlineData("any", "B", false)]
    [InlineData("prefer_local", "B", false)]
    [InlineData("local_only", "A", false)]
    [InlineData("local_only", "B", true)]
    [InlineData("remote_only", "A", true)]
    [InlineData("remote_only", "B", false)]
    [InlineData("remote_only", null, false)]
    public void The_wait_ends_if_the_site_of_each_standby_excludes_it(string mode, string? site, bool isDone)
    {
        DeploymentState state = new SampleDeployment { Config = $""" "synchronous_cross_site": "{mode}" """ };
        var values = new Dictionary<string, string>
        {
            ["leader"] = SampleDeployment.A,
            ["config"] = state.Keys!.Configuration!,
            [$"members/{SampleDeployment.A}"] = """{"site": "A"}""",
        };
        if (site is not null)
        {
            values[$"members/{SampleDeployment.B}"] = $$"""{"site": "{{site}}"}""";
        }

        var found = WaitForSyncStandby.Evaluate(
            state.Patroni! with { SyncStandbys = [] }, Engine.Patroni.DcsKeys.Parse(values));

        Assert.Equal(isDone, found.IsDone);
    }
}
