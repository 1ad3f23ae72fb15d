using ZabbixDR.Engine.Nodes;
using ZabbixDR.Lab;

namespace ZabbixDR.Engine.Lab.Tests.Nodes;

[Collection(EngineLabTestGroup.Name)]
public sealed class RebootTests(EngineLabFixture fixture)
{
    private const string Host = "etcd-3";

    [Fact]
    public async Task A_host_that_is_back_is_not_taken_for_silent_because_of_its_old_connection()
    {
        await using var nodes = fixture.NewNodes();
        var (node, command) = (nodes.Get(Host), new ObservingCommand("echo", "here"));
        using var stop = new CancellationTokenSource();
        await node.RunAsync(command, Stream.Null, default);
        var copying = node.RunAsync(new ObservingCommand("sleep", "60"), Stream.Null, stop.Token);
        try
        {
            await fixture.ShellAsync(Host, "until pgrep -xf 'sleep 60'; do sleep 0.1; done");
            await fixture.Lab.KillAsync(Host);

            // The sockets of a lab host outlive its power, and would close the connection once the link is back.
            var space = $"{fixture.Lab.NetworkNamespace}-{Host}";
            await new ExternalCommand("ss", "--net", space, "--kill", "--tcp").RunCheckedAsync(default);

            // The kernel repeats the packet of this after about 13 s, and then only after 26 s.
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => copying);
            await Task.Delay(TimeSpan.FromSeconds(16));
        }
        finally
        {
            await fixture.Lab.StartAsync(Host);
        }

        await fixture.Lab.ExecCheckedAsync(Host, "sh", "-c", "until ss -ltn | grep -q ':22 '; do sleep 0.1; done");
        using var answer = new MemoryStream();
        await node.RunAsync(command, answer, default);
        Assert.Equal("here\n"u8.ToArray(), answer.ToArray());
        await fixture.Lab.WaitHealthyAsync();
    }
}
