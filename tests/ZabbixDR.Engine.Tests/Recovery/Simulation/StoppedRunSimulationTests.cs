using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

[Trait("Category", "Slow")]
public sealed class StoppedRunSimulationTests
{
    [Theory]
    [InlineData("resume")]
    [InlineData("roll back")]
    [InlineData("abandon")]
    public async Task After_Ctrl_C_there_is_no_cause_to_fix_and_each_choice_leads_to_service(string choice)
    {
        var world = SimulatedOperator.CreateWorld(0);
        var (user, permit) = (new SimulatedOperator(world), ChangePermit.AfterConsent("a test"));
        var plan = SimulatedPlans.Recovery(world, "one", SimulatedPlans.PointInTime with { StopFirst = true });
        using var stop = new CancellationTokenSource();
        world.Life.Begin(int.MaxValue);

        var stopped = await Assert.ThrowsAsync<RunStoppedException>(
            () => RunControl.BeginAsync(world.Session, plan, permit, OnStep, null, stop.Token));

        var scenario = await user.AskAsync();
        Assert.Equal(("it was stopped by the user", null), (scenario.Cause, scenario.Decision));
        Assert.EndsWith("until pg-a was stopped", scenario.Loses, StringComparison.Ordinal);
        Assert.Contains($"{SimulatedPatroni.Unit} is stopped and blocked", stopped.Message, StringComparison.Ordinal);
        Assert.Null(await user.TypeAsync(stopped.Message.Split($"to {choice}:")[1].Split('\n', ';')[0].Trim()));
        await user.FollowAdviceAsync();
        Assert.Single(world.Patroni.Primaries);

        void OnStep(DrStepResult result)
        {
            if (result.Step == "restore-pg-a")
            {
                stop.Cancel();
            }
        }
    }
}
