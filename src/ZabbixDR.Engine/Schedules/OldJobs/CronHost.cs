using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Schedules.OldJobs;

/// <summary>What must be known of a host to tell what its cron jobs do.</summary>
/// <param name="Topology">The deployment.</param>
/// <param name="Node">The host.</param>
/// <param name="Shares">The mount points of its network file systems.</param>
/// <param name="ReadScript">Reads a script by its path or name; null if it is none, or cannot be read.</param>
internal sealed record CronHost(
    DrTopology Topology, DrTopologyNode Node, IReadOnlyList<string> Shares, Func<string, Task<string?>> ReadScript)
{
    /// <summary>Whether an endpoint, as a client on this host names it, is a member of the deployment's etcd.</summary>
    public bool IsOurEtcd(string endpoint)
    {
        var (host, port) = PatroniFile.HostAndPort(endpoint.TrimEnd('/'));
        var name = host is "127.0.0.1" or "localhost" or "::1" ? Node.Address : host;
        return port == Topology.Etcd?.ClientPort && Topology.NodesWith(NodeRole.Etcd)
            .Any(member => member.Address == name || member.Name == name?.Split('.')[0]);
    }
}
