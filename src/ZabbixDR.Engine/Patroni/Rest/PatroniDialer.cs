using System.Net.Sockets;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Patroni.Rest;

/// <summary>Opens a connection to Patroni's REST API on one node: directly, or through SSH.</summary>
/// <param name="settings">The topology's Patroni section.</param>
internal sealed class PatroniDialer(INode node, PatroniSettings settings)
{
    private readonly TimeSpan _limit = node.Limits.Scale(TimeSpan.FromSeconds(5));
    private readonly PatroniRestErrors _errors = new(node, settings);

    private bool IsDirect => node.Definition.IsLocal || settings.RestVia == AccessRoute.Direct;

    // restapi.listen may have only the node's own address, or only the loopback address.
    public static IReadOnlyList<string> Addresses(INode node) => node.Definition.IsLocal
        ? ["127.0.0.1", Environment.MachineName]
        : [node.Definition.Address, "127.0.0.1"];

    public async ValueTask<Stream> ConnectAsync(CancellationToken cancellation)
    {
        try
        {
            return await ConnectAsync(Addresses(node)[0], cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (IsRefused(error)
            && (node.Definition.IsLocal || settings.RestVia == AccessRoute.Ssh))
        {
            try
            {
                return await ConnectAsync(Addresses(node)[1], cancellation).ConfigureAwait(false);
            }
            catch (Exception second) when (second is SocketException or DrException { Id: SocketRelay.RefusedId })
            {
                var addresses = string.Join(" or ", Addresses(node));
                throw _errors.PatroniUnreachable(
                    "Connecting to Patroni", $"nothing listens on port {settings.RestPort} of {addresses}", error);
            }
        }
    }

    private static bool IsRefused(Exception error) =>
        error is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
            or DrException { Id: SocketRelay.RefusedId };

    private async Task<Stream> ConnectAsync(string address, CancellationToken cancellation) => IsDirect
        ? await ConnectDirectlyAsync(address, cancellation).ConfigureAwait(false)
        : await SocketRelay.ConnectTcpAsync(node, address, settings.RestPort, cancellation).ConfigureAwait(false);

    private async Task<Stream> ConnectDirectlyAsync(string address, CancellationToken cancellation)
    {
        using var limit = Clock.Limit(_limit, cancellation);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, settings.RestPort, limit.Token).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (Exception error)
        {
            socket.Dispose();
            if (!limit.IsCancellationRequested || cancellation.IsCancellationRequested)
            {
                throw;
            }

            throw _errors.PatroniUnreachable(
                "Connecting to Patroni", $"no connection within {_limit.TotalSeconds:0} s", error);
        }
    }
}
