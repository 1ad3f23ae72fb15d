using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Runs.Plans;

public sealed class DeploymentIdentityTests
{
    [Theory]
    [InlineData("lab", "10.1.0.21 10.2.0.21", true)]
    [InlineData("lab", "10.1.0.21 10.2.0.22", true)]
    [InlineData("lab", "10.9.0.21 10.9.0.22", false)]
    [InlineData("other", "10.1.0.21 10.2.0.21", false)]
    [InlineData("lab", "", true)]
    public void A_deployment_is_known_by_its_name_and_one_of_its_servers(string name, string servers, bool isSame)
    {
        var ours = new DeploymentIdentity("lab", ["10.1.0.21", "10.2.0.21"]);
        var other = new DeploymentIdentity(name, servers.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal(isSame, ours.IsSameAs(other));
        Assert.Equal(isSame, other.IsSameAs(ours));
    }

    // Both have journals in the same folder of the management host.
    [Fact]
    public async Task The_runs_of_another_deployment_with_the_same_name_are_not_listed()
    {
        var world = new SimulatedDeployment(1);
        var own = SimulatedPlans.Repair(world, "own") with { Servers = ["pg-a.invalid"] };
        foreach (var plan in new[] { own, own with { Id = "foreign", Servers = ["10.9.0.21"] } })
        {
            var line = new JournalLine
            {
                Run = plan.Id,
                Number = 1,
                At = DateTimeOffset.UnixEpoch,
                Event = JournalEvent.Planned,
                Operator = "someone",
                Plan = plan,
            };
            RunJournals.AppendHere(world.Here, line);
        }

        var runs = await SimulatedRuns.ListAsync(world);

        Assert.Equal(["own"], runs.Select(run => run.Id));
    }
}
