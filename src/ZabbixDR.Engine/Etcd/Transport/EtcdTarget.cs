using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Etcd.Transport;

/// <summary>The data for a connection to one member.</summary>
/// <param name="Node">The member's node.</param>
/// <param name="Settings">etcd's settings in the topology.</param>
/// <param name="ConnectTimeout">How long the member may take to accept a connection.</param>
/// <param name="Secrets">Reads the password.</param>
internal sealed record EtcdTarget(
    DrTopologyNode Node, EtcdSettings Settings, TimeSpan ConnectTimeout, SecretReader Secrets)
{
    public string Name => Node.Name;

    public AnswerLimits Limits => new(ConnectTimeout);

    /// <summary>The route through the node; null for a direct connection.</summary>
    public EtcdTunnel? Tunnel { get; init; }

    /// <summary>The member's own TLS settings; null where the topology's count.</summary>
    public EtcdListener? Listener { get; init; }

    /// <summary>
    /// A key that the profile Observe may read; null for Operate, whose user must have the role root for recoveries.
    /// </summary>
    public string? ObservedKey { get; init; }

    public bool UsesTls => Settings.CaFile is not null || Listener?.ServerCertificate is not null;

    public Uri Endpoint => new UriBuilder(
        UsesTls ? Uri.UriSchemeHttps : Uri.UriSchemeHttp,
        Node.IsLocal ? "localhost" : Node.Address,
        Settings.ClientPort).Uri;

    /// <summary>The address of the member's metrics.</summary>
    public Uri Metrics =>
        new UriBuilder(Endpoint) { Port = Settings.HttpPort ?? Settings.ClientPort, Path = "/metrics" }.Uri;

    /// <summary>Makes the transport for one operation.</summary>
    public Func<EtcdTarget, EtcdWire> Wire { get; init; } = EtcdWire.To;

    /// <summary>Adds the member's own TLS settings, where it is reached by SSH and the topology names no CA.</summary>
    /// <exception cref="DrException"><c>EtcdMemberUnreachable</c>; the node refuses the login.</exception>
    public async Task<EtcdTarget> CompleteAsync(CancellationToken cancellation)
    {
        try
        {
            return Tunnel is null || Settings.CaFile is not null
                ? this
                : this with { Listener = await Tunnel.ListenerAsync(cancellation).ConfigureAwait(false) };
        }
        catch (DrException failure)
        {
            throw EtcdErrors.OfTunnel(this, failure);
        }
    }
}
