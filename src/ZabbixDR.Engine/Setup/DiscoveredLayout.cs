using System.Text.RegularExpressions;
using ZabbixDR.Engine.Topology;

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
            // No command needs the name of a proxy or repository host, so these share their host's node.
            var name = SafeName.From(host.Name);
            var same = nodes.FindIndex(one => host.Role is NodeRole.Proxy or NodeRole.Repository
                ? one.Ip == host.Ip
                : IsNamed(one.Node, name) && (one.Ip == host.Ip || host.Role == NodeRole.Etcd));
            if (same >= 0)
            {
                var (ip, node) = nodes[same];
                nodes[same] = (ip, node with { Roles = [.. node.Roles.Union([host.Role])] });
                continue;
            }

            var free = Enumerable.Range(2, nodes.Count).Select(number => $"{name}-{number}").Prepend(name)
                .First(candidate => !nodes.Exists(one => IsNamed(one.Node, candidate)));
            nodes.Add((host.Ip, new DrTopologyNode(free, sites[host.Ip], host.Address, host.SshPort, [host.Role])));
        }

        var names = nodes.Select(one => one.Node.Site).Distinct().Order(StringComparer.Ordinal);
        return ([.. names.Select(Site)], [.. nodes.Select(one => one.Node)]);

        DrSite Site(string name) => new(name, null)
        {
            Database = hosts.FirstOrDefault(host => host.Database is not null && sites[host.Ip] == name)?.Database,
        };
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
