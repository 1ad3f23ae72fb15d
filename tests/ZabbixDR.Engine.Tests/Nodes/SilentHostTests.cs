using System.Net;
using System.Net.Sockets;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Tests.Nodes;

[Trait("Category", "Slow")]
public sealed class SilentHostTests
{
    // Linux drops the SYN packets for a listener whose queue is full.
    [Theory]
    [InlineData(100, false)]
    [InlineData(0, true)]
    public async Task Only_a_host_that_answers_no_handshake_is_silent(int backlog, bool expected)
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen(backlog);
        var endpoint = (IPEndPoint)listener.LocalEndPoint!;
        using var login = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await login.ConnectAsync(endpoint);

        var isSilent = await SilentHost.IsSilentAsync("127.0.0.1", endpoint.Port, new TaskCompletionSource().Task);

        Assert.Equal(expected, isSilent);
    }
}
