using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Zabbix;

/// <summary>Tells on which node a Zabbix server runs.</summary>
internal sealed class ZabbixHosts(DeploymentSession deployment, ILookup<string?, INode> byName)
{
    /// <summary>Reads the HANodeName on each of these nodes. One that cannot be read is known by its address.</summary>
    public static async Task<ZabbixHosts> ReadAsync(
        DeploymentSession deployment, IEnumerable<INode> hosts, CancellationToken cancellation)
    {
        var named = await Task.WhenAll(hosts.Select(async host =>
        {
            var (name, _) = await DrException.TryAsync(() => NameOnAsync(host)).ConfigureAwait(false);
            return (Name: name, Host: host);
        })).ConfigureAwait(false);
        return new ZabbixHosts(deployment, named.ToLookup(pair => pair.Name, pair => pair.Host));

        async Task<string?> NameOnAsync(INode host) =>
            (await deployment.SettingsOf(host, cancellation).ZabbixFileAsync().ConfigureAwait(false))?.HaName;
    }

    /// <summary>The node of a server; null if the topology has none.</summary>
    // NodeAddress is what frontends connect to, and need not be the address in the topology.
    public INode? Of(ZabbixHaNode server) => byName[server.Name].ToList() is [var named]
        ? named
        : deployment.Nodes.With(NodeRole.ZabbixServer)
            .FirstOrDefault(host => server.RunsOn(host.Name, host.Definition.Address));
}
