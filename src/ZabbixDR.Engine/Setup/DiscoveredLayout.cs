namespace ZabbixDR.Engine.Setup;

/// <summary>Makes nodes and sites from the hosts that a discovery found.</summary>
internal static partial class DiscoveredLayout
{
    /// <summary>The sites by name, and the nodes in the order of the hosts.</summary>
    public static (IReadOnlyList<DrSite> Sites, IReadOnlyList<DrTopologyNode> Nodes) Of(
        IReadOnlyList<DiscoveredHost> hosts)
    {
        var sites = SitesOf(hosts);
        var nodes = new List<(string Ip, DrTopologyNode Node)>();
        foreach (var host in hosts)
        {
            var name = SafeName.From(host.Name);
            NodeRole[] roles = host.Role is { } role ? [role] : [];
            if (FindNode(nodes, host, name) is >= 0 and var same)
            {
                // A member of etcd with another name than its node is recognized by its address alone.
                var (ip, node) = nodes[same];
                var address = host.Role == NodeRole.Etcd && node.Name != name ? host.Address : node.Address;
                nodes[same] = (ip, node with { Address = address, Roles = [.. node.Roles.Union(roles)] });
                continue;
            }

            var free = Enumerable.Range(2, nodes.Count).Select(number => $"{name}-{number}").Prepend(name)
                .First(candidate => !nodes.Exists(one => IsNamed(one.Node, candidate)));
            nodes.Add((host.Ip, new DrTopologyNode(free, sites[host.Ip], host.Address, host.SshPort, roles)));
        }

        var names = nodes.Select(one => one.Node.Site).Distinct().Order(StringComparer.Ordinal);
        return ([.. names.Select(Site)], [.. nodes.Select(one => one.Node)]);

        DrSite Site(string name) => new(name, null)
        {
            Database = hosts.FirstOrDefault(host => host.Database is not null && sites[host.Ip] == name)?.Database,
        };
    }

    // The lock, the journal and the configuration files exist once on a host, so one node has all of its roles. It
    // keeps the first name, which is Patroni's. etcd may use a second network: there, the name alone decides.
    private static int FindNode(List<(string Ip, DrTopologyNode Node)> nodes, DiscoveredHost host, string name)
    {
        var named = nodes.FindIndex(
            one => IsNamed(one.Node, name) && (one.Ip == host.Ip || host.Role == NodeRole.Etcd));
        return named >= 0 ? named : nodes.FindIndex(one => one.Ip == host.Ip && MayShare(one.Node));

        bool MayShare(DrTopologyNode node) => host.Role is null or NodeRole.Proxy or NodeRole.Repository
            || (node.SshPort == host.SshPort && !node.Roles.Contains(host.Role.Value));
    }

    private static bool IsNamed(DrTopologyNode node, string name) =>
        node.Name.Equals(name, StringComparison.OrdinalIgnoreCase);

    // A name such as pg-siteB says more than the order of the networks. Networks with a database get the first letters.
    private static Dictionary<string, string> SitesOf(IReadOnlyList<DiscoveredHost> hosts)
    {
        var sites = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var host in hosts)
        {
            if (SiteInName().Match(host.Name) is { Success: true } match)
            {
                sites.TryAdd(host.Ip, match.Groups[1].Value.ToUpperInvariant());
            }
        }

        var networks = hosts.GroupBy(host => SiteGuess.Network(host.Ip))
            .OrderBy(network => network.All(host => host.Role != NodeRole.Postgres))
            .ThenBy(network => network.Key, StringComparer.Ordinal);
        foreach (var network in networks)
        {
            var site = network.Select(host => sites.GetValueOrDefault(host.Ip)).FirstOrDefault(name => name is not null)
                ?? Enumerable.Range(0, hosts.Count).Select(SiteGuess.Name).First(name => !sites.ContainsValue(name));
            foreach (var host in network)
            {
                sites.TryAdd(host.Ip, site);
            }
        }

        return sites;
    }

    [GeneratedRegex("(?<![a-z])site[-_ ]?([a-z])(?![a-z])", RegexOptions.IgnoreCase)]
    private static partial Regex SiteInName();
}
