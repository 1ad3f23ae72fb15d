using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Observation;

public sealed class LateAnswerTests
{
    private static readonly SampleDeployment s_healthy = new();

    [Fact]
    public void A_late_answer_of_the_database_is_an_unknown_state_and_no_fault()
    {
        var late = Timeout("AnswerLate");

        var scenario = JudgeScenario.Of(
            s_healthy.Where(SampleDeployment.A, server => server with { HaNodes = new(null, late) }));

        Assert.Contains("is late, so it is not known", scenario.Title, StringComparison.Ordinal);
        Assert.Equal((false, late.Finding), (scenario.IsHealthy, scenario.Cause));
    }

    [Theory]
    [InlineData(0.9, 0.2, CheckStatus.Pass)]
    [InlineData(0.1, 0.8, CheckStatus.Pass)]
    [InlineData(-2.9, 2, CheckStatus.Error)]
    [InlineData(-3.1, 2, CheckStatus.Fail)]
    public void A_slow_answer_does_not_vouch_for_a_clock(double skew, double uncertainty, CheckStatus status)
    {
        var clock = new NodeClock(TimeSpan.FromSeconds(skew), TimeSpan.FromSeconds(uncertainty));

        var check = new NodeClockSkew().Evaluate(s_healthy.Topology.Nodes[0], clock, new CheckThresholds());

        Assert.Equal(status, check.Status);
    }

    [Theory]
    [InlineData("LoginShellHangs", "FencedNodeAnswers")]
    [InlineData("NodeTimedOut", "NodeTimedOut")]
    public async Task Neither_a_slow_login_nor_a_probe_that_no_node_ran_proves_a_fence(string id, string refusal)
    {
        var reach = new DeploymentReach(node => new UnseenNode(node, Timeout(id)), null!, null!, null!, null!);
        await using var deployment = DeploymentSession.Of(s_healthy.Topology, reach);

        var error = await Assert.ThrowsAsync<DrException>(
            () => FencedNodes.RequireOffAsync(deployment, [SampleDeployment.A], default));

        Assert.Equal(refusal, error.Id);
    }

    private static DrException Timeout(string id) =>
        DrException.Of(DrErrorKind.Timeout, SampleDeployment.A, "Asking", "there was no answer", "Wait.", id: id);
}
