using Grpc.Core;
using Grpc.Net.Client;
using ZabbixDR.Engine.Etcd.Snapshots;

namespace ZabbixDR.Engine.Etcd.Transport;

/// <summary>The transport to one member, for one operation.</summary>
internal sealed class EtcdWire : IDisposable
{
    // A member that loses its power sends nothing more: the sum of both times detects this. etcd refuses pings more
    // often than every 5 s (--grpc-keepalive-min-time).
    private static readonly TimeSpan s_pingAfterSilence = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pingTimeout = TimeSpan.FromSeconds(10);
    private readonly IDisposable? _channel;

    /// <summary>Makes a transport.</summary>
    /// <param name="calls">Sends gRPC calls.</param>
    /// <param name="web">Sends HTTP requests.</param>
    /// <param name="tls">The client's side of TLS; null without TLS.</param>
    /// <param name="channel">Is disposed with the transport.</param>
    public EtcdWire(CallInvoker calls, HttpMessageHandler web, EtcdTls? tls = null, IDisposable? channel = null)
    {
        Calls = calls;
        Web = web;
        Tls = tls;
        _channel = channel;
    }

    /// <summary>Sends gRPC calls.</summary>
    public CallInvoker Calls { get; }

    /// <summary>Sends HTTP requests.</summary>
    public HttpMessageHandler Web { get; }

    /// <summary>The client's side of TLS; null without TLS.</summary>
    public EtcdTls? Tls { get; }

    /// <summary>Prepares a transport over the network. It sends nothing before the first call.</summary>
    /// <exception cref="DrException">Those of <see cref="EtcdTls.Load"/>.</exception>
    public static EtcdWire To(EtcdTarget target)
    {
        var tls = EtcdTls.Load(target);
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            KeepAlivePingDelay = s_pingAfterSilence,
            KeepAlivePingTimeout = target.Limits.Scale(s_pingTimeout),
            InitialHttp2StreamWindowSize = SnapshotPipe.WindowSize,
            ConnectCallback = (to, stop) => EtcdDialer.ConnectAsync(target, to.DnsEndPoint.Port, tls, stop),
        };
        var channel = GrpcChannel.ForAddress(target.Endpoint, new GrpcChannelOptions
        {
            HttpHandler = handler,
            DisposeHttpClient = true,
            MaxReceiveMessageSize = null,
            MaxRetryAttempts = null,
        });
        return new EtcdWire(channel.CreateCallInvoker(), handler, tls, channel);
    }

    /// <inheritdoc/>
    public void Dispose() => _channel?.Dispose();
}
