using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>A list in DBHost may call the servers by other names than the topology and Patroni do.</summary>
internal static class ServerAliases
{
    /// <summary>
    /// The server of each entry, as Zabbix's host resolves both. A single name, or several that lead to one server, may
    /// follow the primary through DNS. So these are left out.
    /// </summary>
    public static async Task<IReadOnlyDictionary<string, string>> ResolveAsync(
        DeploymentState state, INode node, IReadOnlyList<DatabaseAddress> entries, CancellationToken stop)
    {
        if (entries.Count < 2 || entries.All(at => ZabbixRules.ServerAt(state, at) is not null))
        {
            return new Dictionary<string, string>();
        }

        var hosts = entries.Select(at => at.Address).Distinct().ToList();
        var limit = TimeSpan.FromSeconds(10);
        var resolved = hosts.Union(state.Servers.SelectMany(NamesOf))
            .Select(async name => (name, await NameLookup.ReadAsync(node, name, limit, stop).ConfigureAwait(false)));
        var addresses = (await Task.WhenAll(resolved).ConfigureAwait(false)).ToDictionary();
        var pairs = (
            from host in hosts
            from server in state.Servers
            where NamesOf(server).Any(name => addresses[name].Intersect(addresses[host]).Any())
            select (Host: host, Server: server.Name)).ToList();
        return pairs.Where(one => pairs.Count(other => other.Host == one.Host || other.Server == one.Server) == 1)
            .ToDictionary();

        string[] NamesOf(ServerReading server) => [server.Node.Address, NodeTrials.AddressOf(state, server).Address];
    }
}
