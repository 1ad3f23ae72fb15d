using System.Net.Sockets;
using System.Security.Authentication;
using Org.BouncyCastle.Tls;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>Sends values to the active Zabbix server. It is the one that answers: a standby does not listen.</summary>
/// <param name="servers">The nodes with a Zabbix server.</param>
/// <param name="settings">The way to them.</param>
/// <param name="tls">The encryption.</param>
internal sealed class ZabbixSender(IReadOnlyList<INode> servers, ZabbixReceiverSettings settings, SenderTls tls)
{
    private const string Loopback = "127.0.0.1";
    private static readonly TimeSpan s_timeLimit = TimeSpan.FromSeconds(20);

    /// <summary>The server that answered last; null before the first answer.</summary>
    public INode? Active { get; private set; }

    /// <summary>Whether a server refused the pre-shared key at the last attempt.</summary>
    public bool WasKeyRefused { get; private set; }

    /// <summary>Sends values of a host, and returns how many the server refused.</summary>
    /// <exception cref="DrException"><c>ZabbixServersSilent</c>.</exception>
    public async Task<int> SendAsync(string host, IReadOnlyList<SenderValue> values, CancellationToken cancellation)
    {
        var reasons = new List<string>();
        WasKeyRefused = false;
        foreach (var server in servers.OrderBy(server => server != Active))
        {
            using var limit = Clock.Limit(s_timeLimit, cancellation);
            try
            {
                var refused = await SendAsync(server, host, values, limit.Token).ConfigureAwait(false);
                Active = server;
                return refused;
            }
            catch (Exception error) when (error is IOException or SocketException or AuthenticationException
                or DrException or OperationCanceledException or ObjectDisposedException)
            {
                cancellation.ThrowIfCancellationRequested();
                WasKeyRefused |= error is TlsException && !limit.IsCancellationRequested;
                var reason = limit.IsCancellationRequested
                    ? $"no answer within {Ages.Text(s_timeLimit)}"
                    : ReasonOf(error);
                reasons.Add($"{server.Name}: {reason}");
            }
        }

        throw ZabbixServersSilent(reasons.Count > 0 ? string.Join("; ", reasons) : "no node has role zabbix-server");
    }

    private static bool IsRefused(Exception error) =>
        error is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
            or DrException { Id: SocketRelay.RefusedId };

    private string ReasonOf(Exception error) => error switch
    {
        _ when IsRefused(error) => $"nothing listens on port {settings.Port}",
        DrException failure => failure.Finding,
        _ => error.GetBaseException().Message.TrimEnd('.'),
    };

    private async Task<int> SendAsync(
        INode server, string host, IReadOnlyList<SenderValue> values, CancellationToken cancellation)
    {
        var connection = await ConnectAsync(server, cancellation).ConfigureAwait(false);
        await using (connection.ConfigureAwait(false))
        {
            // TLS with a pre-shared key reads without a token.
            using var abort = cancellation.Register(connection.Dispose);
            using var secured = await tls.SecureAsync(connection, cancellation).ConfigureAwait(false);
            return await SenderProtocol.SendAsync(secured, host, values, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<Stream> ConnectAsync(INode server, CancellationToken cancellation)
    {
        var node = server.Definition;
        if (!node.IsLocal && settings.Via == AccessRoute.Direct)
        {
            return await ConnectDirectlyAsync(node.Address, cancellation).ConfigureAwait(false);
        }

        try
        {
            return await FromNodeAsync(Loopback).ConfigureAwait(false);
        }
        catch (Exception error) when (IsRefused(error))
        {
            // ListenIP may have only the node's own address.
            return await FromNodeAsync(node.IsLocal ? Environment.MachineName : node.Address).ConfigureAwait(false);
        }

        Task<Stream> FromNodeAsync(string address) => node.IsLocal
            ? ConnectDirectlyAsync(address, cancellation)
            : SocketRelay.ConnectTcpAsync(server, address, settings.Port, cancellation);
    }

    private async Task<Stream> ConnectDirectlyAsync(string address, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(address, settings.Port, cancellation).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <error>No Zabbix server answered at its trapper port, or none accepted the encryption.</error>
    private DrException ZabbixServersSilent(string reasons) => DrException.Of(
        DrErrorKind.Unreachable,
        null,
        $"Sending to Zabbix (encryption: {tls.Kind.Name})",
        reasons,
        "Get-ZabbixHaNode shows the active server; a standby does not listen. If it is active, read its log, and "
            + "compare monitoring.zabbix of the topology with its port and encryption. After a change of the "
            + "encryption, run Install-DrMonitoring.");
}
