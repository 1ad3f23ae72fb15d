using ZabbixDR.Engine.Configuration.Tar;

namespace ZabbixDR.Engine.Tests.Configuration;

public sealed class NodePipeTests
{
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task A_node_has_not_stalled_while_its_data_waits_for_the_reader(bool isWaiting, bool hasStalled)
    {
        using var stop = new CancellationTokenSource();
        using var over = new CancellationTokenSource(isWaiting ? 3500 : Timeout.Infinite);
        await using var pipe = new NodePipe(100, stop);
        await pipe.WriteAsync(new byte[1]);
        await pipe.ReadExactlyAsync(new byte[isWaiting ? 0 : 1]);

        await pipe.WatchAsync(TimeSpan.Zero, over.Token);

        Assert.Equal(hasStalled, pipe.HasStalled);
    }
}
