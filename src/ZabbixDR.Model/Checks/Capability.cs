namespace ZabbixDR;

/// <summary>Something that a node may have to do after a loss.</summary>
/// <param name="Kind">What it does.</param>
/// <param name="Peer">The node at the other end; null if that can be any node.</param>
internal sealed record Capability(CapabilityKind Kind, string? Peer = null);

internal enum CapabilityKind
{
    ZabbixLogin,

    /// <summary>Zabbix skips the standbys in a list of hosts.</summary>
    SkipStandbys,

    /// <summary>Zabbix can reach a server other than the current primary.</summary>
    FollowPrimary,
    EtcdLogin,
    EtcdPeer,
    PatroniRequest,
    Replication,
    Promotion,

    /// <summary>A load balancer on the node routes its clients to the primary.</summary>
    LoadBalancing,
}
