using System.Net.Security;
using System.Net.Sockets;

namespace ZabbixDR.Engine.Etcd.Transport;

/// <summary>Opens the connection for HTTP/2, with TLS, within its time limit.</summary>
internal static class EtcdDialer
{
    /// <summary>Connects.</summary>
    /// <exception cref="TimeoutException">There was no connection within the limit.</exception>
    public static async ValueTask<Stream> ConnectAsync(
        EtcdTarget target, int port, EtcdTls? tls, CancellationToken cancellation)
    {
        using var limited = Clock.Limit(target.ConnectTimeout, cancellation);
        try
        {
            var stream = target.Tunnel is { } tunnel
                ? await tunnel.ConnectAsync(target.Listener?.Host, port, limited.Token).ConfigureAwait(false)
                : await OpenAsync(target, port, limited.Token).ConfigureAwait(false);
            return tls is null ? stream : await SecureAsync(stream, tls, limited.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw NoConnection(target.ConnectTimeout);
        }
    }

    private static TimeoutException NoConnection(TimeSpan limit) =>
        new(string.Create(CultureInfo.InvariantCulture, $"no connection within {limit.TotalSeconds:0.#} s"));

    private static async ValueTask<Stream> OpenAsync(EtcdTarget target, int port, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // IdnHost has an IPv6 address without its brackets.
            var host = target.Endpoint.IdnHost;
            var connecting = socket.ConnectAsync(host, port, cancellation).AsTask();
            if (target.ConnectTimeout == AccessSettings.DefaultConnectTimeout
                && await SilentHost.IsSilentAsync(host, port, connecting).ConfigureAwait(false))
            {
                throw NoConnection(SilentHost.Limit);
            }

            await connecting.ConfigureAwait(false);
            return new ReadAheadStream(new NetworkStream(socket, ownsSocket: true));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static async ValueTask<Stream> SecureAsync(Stream stream, EtcdTls tls, CancellationToken cancellation)
    {
        SslStream secure = new ListeningSslStream(stream, tls);
        try
        {
            await secure.AuthenticateAsClientAsync(tls.Options, cancellation).ConfigureAwait(false);
            tls.Shaken();
            return secure;
        }
        catch
        {
            await secure.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
