using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Tests.Observation;

public sealed class LastingLagTests
{
    private static readonly SampleDeployment s_behind = new() { Lag = 10 << 20 };

    [Theory]
    [InlineData("streaming", 0, CheckStatus.Pass)]
    [InlineData("streaming", 10 << 20, CheckStatus.Fail)]
    [InlineData("in archive recovery", 0, CheckStatus.Fail)]
    public async Task Only_a_streaming_standby_gets_a_moment_to_catch_up(string first, long lag, CheckStatus expected)
    {
        var state = await LastingLag.ConfirmAsync(
            s_behind with { StandbyState = first },
            () => Task.FromResult<DeploymentState>(new SampleDeployment { Lag = lag }),
            default);

        Assert.Equal(expected, Standby(state).Status);
    }

    private static DrCheck Standby(DeploymentState state) =>
        new ClusterCandidate().Evaluate(state, new CheckThresholds()).First();
}
