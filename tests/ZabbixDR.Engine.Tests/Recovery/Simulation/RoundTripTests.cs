using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Shells;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// A command costs a distant management host one round trip. Outside a shared shell it also costs a login shell and
/// sudo, and a second round trip if it has an input.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RoundTripTests
{
    [Theory]
    [InlineData("point-in-time", 305, 53, 10)]
    [InlineData("stop-first", 285, 52, 10)]
    [InlineData("in-place", 275, 51, 10)]
    [InlineData("etcd-restore", 295, 67, 11)]
    [InlineData("etcd-fresh", 300, 68, 11)]
    [InlineData("quorum", 180, 45, 8)]
    [InlineData("failover", 135, 37, 8)]
    [InlineData("switchback", 100, 28, 8)]
    [InlineData("site", 180, 46, 10)]
    [InlineData("cluster", 475, 100, 10)]
    [InlineData("configuration", 90, 29, 9)]
    [InlineData("foreign-timeline", 130, 32, 8)]
    public async Task A_recovery_stays_within_its_budget_of_commands(string recovery, int all, int alone, int fed)
    {
        var world = SimulatedOperator.CreateWorld(0);
        var plan = await SecondFaultSimulationTests.PrepareAsync(world, recovery);
        var earlier = world.Nodes.ToDictionary(node => node, node => node.Commands.Count);

        await new SimulatedRuns(world).LiveAsync(plan, int.MaxValue);

        var sent = world.Nodes.SelectMany(node => node.Commands.Skip(earlier[node])).ToList();

        // The inputs are closed by now. The only read that needs a connection of its own is the trial of a login.
        var unshared = sent.FindAll(command => !ShellJob.Suits(command with { Input = null }));
        Assert.Multiple(
            () => Assert.All(unshared.OfType<ObservingCommand>(), read => Assert.Equal("true", read.Program)),
            () => Assert.InRange(sent.Count, all / 2, all),
            () => Assert.InRange(unshared.Count, 1, alone),
            () => Assert.InRange(unshared.Count(command => command.Input is not null), 0, fed));
    }
}
