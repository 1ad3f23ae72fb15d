using System.Net;
using System.Net.Sockets;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Tests.Nodes.Streams;

[Trait("Category", "Slow")]
public sealed class SocketRelayTests
{
    [ProgramFact("python3", "python3")]
    public async Task Only_a_socket_that_is_not_there_or_refuses_says_that_nobody_listens()
    {
        await using var node = LocalNode.Here();

        Assert.Equal(SocketRelay.RefusedId, (await FailAsync(node, "/nowhere/.s.PGSQL.5432")).Id);

        var odd = await FailAsync(node, "/etc/passwd/.s.PGSQL.5432");
        Assert.Equal("SocketFailed", odd.Id);
        Assert.Contains("Not a directory", odd.Message, StringComparison.Ordinal);
    }

    [ProgramFact("bash", "bash")]
    public async Task A_node_without_python_relays_to_a_port_and_tells_when_it_is_closed()
    {
        await using var node = LocalNode.Over(new WithoutPython());
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var connect = () => SocketRelay.ConnectTcpAsync(node, "127.0.0.1", port, CancellationToken.None);

        await using var relay = await connect();
        using (var server = await listener.AcceptTcpClientAsync())
        {
            var bytes = new byte[3];
            await relay.WriteAsync("a\0b"u8.ToArray());
            await server.GetStream().ReadExactlyAsync(bytes);
            await server.GetStream().WriteAsync(bytes);
        }

        listener.Stop();
        using var reader = new StreamReader(relay, leaveOpen: true);
        Assert.Equal("a\0b", await reader.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(1)));
        var closed = await Assert.ThrowsAsync<DrException>(connect);
        Assert.Equal(SocketRelay.RefusedId, closed.Id);

        // The views take SSH's words, "Connecting to HOST port N", for an unreachable node.
        Assert.StartsWith($"Connecting to port {port} of 127.0.0.1 ", closed.Finding, StringComparison.Ordinal);
    }

    [ProgramFact("python3", "python3")]
    public async Task The_node_itself_ends_the_wait_for_a_port_that_drops_packets()
    {
        await using var python = LocalNode.Here();
        await using var bash = LocalNode.Over(new WithoutPython());
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start(0);
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var trial = (INode node) => SocketRelay.WhyClosedAsync(node, "127.0.0.1", port, new(0, 0, 1), default);

        // The first connection fills the queue. Linux drops the packets of further ones.
        Assert.Empty(await trial(python));
        Assert.EndsWith("no answer within 1 s", await trial(python), StringComparison.Ordinal);
        Assert.EndsWith("no answer within 1 s", await trial(bash), StringComparison.Ordinal);
    }

    private static Task<DrException> FailAsync(INode node, string path) =>
        Assert.ThrowsAsync<DrException>(
            () => SocketRelay.ConnectUnixAsync(node, path, user: null, CancellationToken.None));

    private sealed class WithoutPython : INodeTransport
    {
        private readonly LocalTransport _here = new("here");

        public string LoginUser => _here.LoginUser;

        public Task<INodeProcess> StartAsync(
            IReadOnlyList<string> arguments, ChannelUse use, CancellationToken cancellation) => _here.StartAsync(
            [.. arguments.Select(word => word == "python3" ? "/nowhere/python3" : Delay(word))], use, cancellation);

        // On a busy node, the server may close the connection before the relay begins to wait for that.
        private static string Delay(string script) =>
            script.Replace("\nwait ", "\nsleep 0.5\nwait ", StringComparison.Ordinal);

        public ValueTask DisposeAsync() => _here.DisposeAsync();
    }
}
