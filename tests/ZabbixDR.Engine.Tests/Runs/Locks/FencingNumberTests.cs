using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Tests.Runs.Locks;

public sealed class FencingNumberTests
{
    [Fact]
    public void The_highest_number_of_the_nodes_is_followed()
    {
        Assert.Equal(7, RunNodes.Highest(Locks(7, 0, 5)));
        Assert.Equal(0, RunNodes.Highest(Locks(0)));
    }

    [Theory]
    [InlineData(long.MaxValue, 7)]
    [InlineData(2_000_000, 7)]
    [InlineData(2_000_000, null)]
    public void A_number_far_above_all_others_is_refused_with_its_node(long number, int? other)
    {
        var error = Assert.Throws<DrException>(
            () => RunNodes.Highest(other is null ? Locks(number) : Locks(number, other.Value)));

        Assert.Equal(("FencingNumberImplausible", "node-0"), (error.Id, error.Node));
    }

    private static DrLock[] Locks(params long[] numbers) =>
        [.. numbers.Select((number, index) => new DrLock { Node = $"node-{index}", FencingNumber = number })];
}
