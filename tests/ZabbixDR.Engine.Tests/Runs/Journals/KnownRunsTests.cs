using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Runs.Journals;

public sealed class KnownRunsTests
{
    // The silent node may have a newer run, and Select-Object -First 1 reads no further.
    [Fact]
    public async Task A_node_that_does_not_answer_and_an_unknown_id_are_reported_before_the_first_run()
    {
        var world = new SimulatedDeployment(0);
        await new SimulatedRuns(world).LiveAsync(SimulatedPlans.Recovery(world, "one"), int.MaxValue);
        world.Nodes[0].PowerOff();

        var listed = await KnownRuns.ListAsync(world.Session, Choose, default).ToListAsync();

        var before = listed.TakeWhile(one => one.Run is null).Select(one => one.Failure!.Id).ToHashSet();
        Assert.Superset(new HashSet<string> { "NodeUnreachable", "RunNotFound" }, before);
        Assert.Equal("one", listed[^1].Run?.Id);

        static IEnumerable<string> Choose(IReadOnlyList<string> ids, Action<string> tellUnknown)
        {
            tellUnknown("other");
            return ids;
        }
    }
}
