using ZabbixDR.Engine.Lab.Tests.Nodes.Units;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Nodes.Ssh;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Lab.Tests.Nodes;

[Collection(EngineLabTestGroup.Name)]
public sealed class LongStreamTests(EngineLabFixture fixture)
{
    // On a busy machine, the thread pool attaches the reader long after the command has begun.
    [Fact]
    public async Task Output_does_not_collect_in_memory_while_its_reader_is_late()
    {
        const int Size = 50_000_000;
        var topology = TopologyReader.Read(fixture.Lab.TopologyFile).Require();
        var node = fixture.Nodes.Get("zbx-siteB").Definition;
        await using var transport = new SshTransport(() => SshRoute.To(node, topology.Access, new SessionAccess()));
        await using var process = await transport.StartAsync(
            ["head", "-c", $"{Size}", "/dev/zero"], ChannelUse.Bulk, CancellationToken.None);
        using var destination = new WatchedStream();

        await Task.Delay(TimeSpan.FromSeconds(2));
        await process.CopyOutputAsync(destination, CancellationToken.None);

        Assert.Equal(Size, destination.Length);
        Assert.InRange(destination.LargestWrite, 1, 3 * 1024 * 1024);
    }
}
