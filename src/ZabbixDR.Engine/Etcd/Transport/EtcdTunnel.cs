using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Etcd.Transport;

/// <summary>
/// The route to a member through SSH to its own node (<c>etcd.via: ssh</c>). It needs no TCP forwarding of sshd.
/// </summary>
internal sealed class EtcdTunnel(INode node, EtcdSettings settings)
{
    private volatile EtcdListener? _listener;

    /// <summary>How the member accepts clients. The answer is kept until a connection fails.</summary>
    /// <exception cref="DrException">The node cannot be reached, or refuses the login.</exception>
    public async Task<EtcdListener> ListenerAsync(CancellationToken cancellation)
    {
        try
        {
            var unit = settings.Unit ?? Topology.PlatformLayout.Debian.EtcdUnit;
            return _listener ??= await EtcdListener.ReadAsync(node, unit, settings, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure)
            when (failure.Kind is not (DrErrorKind.Unreachable or DrErrorKind.Timeout or DrErrorKind.Authentication))
        {
            return _listener = new EtcdListener { Obstacle = failure };
        }
    }

    /// <summary>Makes the next connection read the settings again: they or the host may have been replaced.</summary>
    public void Forget() => _listener = null;

    /// <summary>Connects to the member's port.</summary>
    /// <param name="host">The member's address; null to try the node's address, then the loopback address.</param>
    /// <exception cref="DrException">Those of <see cref="SocketRelay"/>.</exception>
    public async Task<Stream> ConnectAsync(string? host, int port, CancellationToken cancellation)
    {
        try
        {
            var address = node.Definition.IsLocal ? "localhost" : node.Definition.Address;
            return await SocketRelay.ConnectTcpAsync(node, host ?? address, port, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (host is null && failure.Id is SocketRelay.RefusedId or SocketRelay.FailedId)
        {
            return await ConnectAsync("127.0.0.1", port, cancellation).ConfigureAwait(false);
        }
    }
}
