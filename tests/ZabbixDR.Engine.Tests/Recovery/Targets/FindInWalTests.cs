using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

public sealed class FindInWalTests
{
    // Segment n was archived in minute 10 n.
    [Theory]
    [InlineData(null, "5 4 3 2 1")]
    [InlineData(25, "3 4 5 2 1")]
    [InlineData(0, "1 2 3 4 5")]
    [InlineData(99, "5 4 3 2 1")]
    public void The_search_begins_at_the_time_of_the_transaction_and_leaves_out_no_segment(int? minute, string order)
    {
        var start = DateTimeOffset.UnixEpoch;
        DateTimeOffset? near = minute is { } known ? start.AddMinutes(known) : null;

        var numbers = FindInWal.InOrder(1, 5, near, number => start.AddMinutes(10 * number));

        Assert.Equal(order, string.Join(' ', numbers));
    }

    [Fact]
    public void Segments_that_were_not_listed_do_not_move_its_beginning()
    {
        var start = DateTimeOffset.UnixEpoch;

        var numbers = FindInWal.InOrder(
            1, 9, start.AddMinutes(35), number => number is 2 or 6 or 7 ? null : start.AddMinutes(10 * number));

        Assert.Equal([4, 5], numbers.Take(2));
    }
}
