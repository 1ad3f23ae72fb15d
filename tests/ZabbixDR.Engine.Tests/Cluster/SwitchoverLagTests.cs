using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Cluster;

public sealed class SwitchoverLagTests
{
    private const long Segment = 16 << 20;

    [Theory]
    [InlineData(null)]
    [InlineData(SampleDeployment.B)]
    public async Task A_lag_that_is_gone_after_the_next_loop_of_Patroni_does_not_count(string? candidate)
    {
        var lags = new Queue<long>([Segment, Segment, 0]);

        var cluster = await SwitchPatroniOver.ReadClusterAsync(
            _ => Task.FromResult(With(lags.Dequeue(), TimeSpan.FromSeconds(10))), candidate, default);

        Assert.Null(SwitchPatroniOver.Unfitness(cluster, Standby(cluster)));
    }

    [Fact]
    public async Task A_lag_that_lasts_is_refused()
    {
        var cluster = await SwitchPatroniOver.ReadClusterAsync(
            _ => Task.FromResult(With(Segment, TimeSpan.FromMilliseconds(50))), null, default);

        var reason = SwitchPatroniOver.Unfitness(cluster, Standby(cluster));
        Assert.Contains("more than maximum_lag_on_failover", reason, StringComparison.Ordinal);
    }

    private static PatroniMember Standby(PatroniCluster cluster) => cluster.Members.Single(one => !one.IsPrimary);

    private static PatroniCluster With(long lag, TimeSpan loop)
    {
        var cluster = ((DeploymentState)new SampleDeployment()).Patroni!;
        return cluster with
        {
            LoopWait = loop,
            MaximumLagOnFailover = 1 << 20,
            Members = [cluster.Members.Single(one => one.IsPrimary), Standby(cluster) with { LagBytes = lag }],
        };
    }
}
