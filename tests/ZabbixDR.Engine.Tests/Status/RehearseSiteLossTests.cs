using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Runs;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class RehearseSiteLossTests
{
    // Most deployments with two sites need an operator after the loss of one. The plan shows whether he can help.
    [Theory]
    [InlineData(CheckStatus.Pass, CheckStatus.Pass)]
    [InlineData(CheckStatus.Fail, CheckStatus.Warn)]
    [InlineData(CheckStatus.Error, CheckStatus.Error)]
    public void A_loss_that_needs_an_operator_does_not_fail_the_rehearsal(CheckStatus survival, CheckStatus expected)
    {
        var found = new DrSurvival
        {
            Id = "site.A",
            Status = survival,
            Finding = "Nobody is promoted.",
            Lost = "site A",
            HasQuorum = false,
        };

        Assert.Equal(expected, RehearseSiteLoss.Judge(found).Status);
    }

    [Fact]
    public void A_plan_with_a_step_that_nobody_measured_has_no_duration()
    {
        var measured = PlanSamples.Step("one", "etcd-1") with { Expected = TimeSpan.FromSeconds(2) };
        var plan = PlanSamples.Whole with { Steps = [measured, measured with { Id = "two" }] };

        Assert.Equal(TimeSpan.FromSeconds(4), plan.Expected);
        Assert.Null((plan with { Steps = [measured, measured with { Id = "two", Expected = null }] }).Expected);
    }
}
