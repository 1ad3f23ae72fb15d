using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Cluster;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Tests.Observation;

[Trait("Category", "Slow")]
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

    [Fact]
    public async Task The_standby_is_asked_again_although_the_checks_share_its_first_answer()
    {
        await using var shared = new SharedReads();
        var answers = new Queue<DeploymentState>([s_behind, new SampleDeployment()]);

        var state = await shared.Start(
            async () => await LastingLag.ConfirmAsync(await ReadAsync(), ReadAsync, default));

        Assert.Equal(CheckStatus.Pass, Standby(state).Status);

        Task<DeploymentState> ReadAsync() =>
            SharedReads.ReadAsync("view", _ => Task.FromResult(answers.Dequeue()), default);
    }

    private static DrCheck Standby(DeploymentState state) =>
        new ClusterCandidate().Evaluate(state, new CheckThresholds()).First();
}
