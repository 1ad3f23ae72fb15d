using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Shells;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>A command costs a distant management host one round trip, and a second one if it has an input.</summary>
[Trait("Category", "Slow")]
public sealed class RoundTripTests
{
    [Fact]
    public async Task A_point_in_time_recovery_stays_within_its_budget_of_commands()
    {
        var world = new SimulatedDeployment(0);

        await new SimulatedRuns(world).LiveAsync(SimulatedPlans.Recovery(world, "one"), int.MaxValue);

        var sent = world.Nodes.SelectMany(node => node.Commands).ToList();
        var (reads, changes) = (sent.OfType<ObservingCommand>().ToList(), sent.OfType<ChangingCommand>().ToList());
        Assert.Multiple(
            () => Assert.All(reads, read => Assert.True(ShellJob.Suits(read), $"{read}")),
            () => Assert.InRange(reads.Count, 1, 180),
            () => Assert.InRange(changes.Count, 1, 113),
            () => Assert.InRange(changes.Count(change => change.Input is not null), 1, 10));
    }
}
