using System.Net;
using System.Net.Sockets;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Checks.Settings;

/// <summary>Compares the nodes in the topology file with the members that Patroni and etcd list.</summary>
/// <checks commands="Test-DrTopology">
/// <check id="etcd.members">etcd's members and their addresses are those of the topology.</check>
/// <check id="patroni.members">Patroni's members and their addresses are those of the topology.</check>
/// </checks>
internal static class MemberComparison
{
    private const string PatroniId = "patroni.members";
    private const string EtcdId = "etcd.members";

    public static async Task<IReadOnlyList<DrCheck>> RunAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        const StateParts Parts = StateParts.PatroniCluster | StateParts.Etcd;
        var state = await ReadDeployment.PartsAsync(deployment, Parts, deployment.Limits().Longer, cancellation)
            .ConfigureAwait(false);
        var checks = await Task.WhenAll(PatroniAsync(state, cancellation), EtcdAsync(state, cancellation))
            .ConfigureAwait(false);
        return [.. checks.SelectMany(some => some)];
    }

    private static async Task<IReadOnlyList<DrCheck>> PatroniAsync(
        DeploymentState state, CancellationToken cancellation)
    {
        if (state.Topology.Patroni is null)
        {
            return [];
        }

        if (state.Patroni is not { AnsweredBy: not null } cluster)
        {
            return [Unexamined.Patroni(state, "the members of the topology") with { Id = PatroniId }];
        }

        // The cluster also has nodes that the DCS does not know. They have no host.
        var listed = cluster.Members.Where(member => member.Host is not null).ToDictionary(
            member => member.Name, member => (IReadOnlyList<string>)[member.Host!], StringComparer.Ordinal);
        var nodes = state.Topology.NodesWith(NodeRole.Postgres);
        return await CompareAsync(PatroniId, "Patroni", nodes, listed, cancellation).ConfigureAwait(false);
    }

    private static async Task<IReadOnlyList<DrCheck>> EtcdAsync(DeploymentState state, CancellationToken cancellation)
    {
        var nodes = state.Topology.NodesWith(NodeRole.Etcd).ToList();
        if (state.Topology.Etcd is null || nodes.Count == 0)
        {
            return [];
        }

        if (state.Etcd.Members is not { } members)
        {
            var failure = state.Etcd.Authoritative.Select(one => one.Members.Unknown).OfType<DrException>().First();
            return [Comparison.Unknown(EtcdId, null, failure)];
        }

        var listed = members.Where(member => member.Name is { Length: > 0 })
            .DistinctBy(NameOf).ToDictionary(NameOf, member => Hosts(member.ClientUrls), StringComparer.Ordinal);
        return await CompareAsync(EtcdId, "etcd", nodes, listed, cancellation).ConfigureAwait(false);

        // The only member on a node with several roles may have another name than that node.
        string NameOf(EtcdMember member) =>
            member is { Node: { } node, Mismatch: null } && members.Count(other => other.Node == node) == 1
                ? node
                : member.Name!;

        static IReadOnlyList<string> Hosts(IEnumerable<Uri> urls) =>
            [.. urls.Select(url => PatroniFile.HostAndPort(url.OriginalString).Host ?? url.OriginalString)];
    }

    private static async Task<IReadOnlyList<DrCheck>> CompareAsync(
        string id,
        string system,
        IEnumerable<DrTopologyNode> nodes,
        Dictionary<string, IReadOnlyList<string>> listed,
        CancellationToken cancellation)
    {
        var known = nodes.ToList();
        var checks = new List<DrCheck>();
        foreach (var node in known)
        {
            checks.Add(listed.TryGetValue(node.Name, out var addresses)
                ? await AddressAsync(id, system, node, addresses, cancellation).ConfigureAwait(false)
                : Comparison.Fail(id, node.Name, node.Name, "absent", Missing(node.Name)));
        }

        foreach (var (name, addresses) in listed.OrderBy(member => member.Key, StringComparer.Ordinal)
            .Where(member => !known.Exists(node => node.Name == member.Key)))
        {
            var actual = $"{name} at {string.Join(", ", addresses)}";
            var finding = $"{system} has a member {name}, but the topology file has no such node with this role";
            checks.Add(Comparison.Fail(id, null, null, actual, finding));
        }

        return checks;

        string Missing(string name)
        {
            var names = string.Join(", ", listed.Keys.Order(StringComparer.Ordinal));
            return $"{system} has no member {name}; its members are {names}";
        }
    }

    private static async Task<DrCheck> AddressAsync(
        string id, string system, DrTopologyNode node, IReadOnlyList<string> addresses, CancellationToken cancellation)
    {
        var actual = string.Join(", ", addresses);
        if (node.IsLocal || addresses.Contains(node.Address)
            || await IsOneOfAsync(node.Address, addresses, cancellation).ConfigureAwait(false))
        {
            return Comparison.Pass(id, node.Name, node.Address, actual);
        }

        return Comparison.Warn(
            id,
            node.Name,
            node.Address,
            actual,
            $"{system} uses the address {actual} for {node.Name}, but the topology file has {node.Address}",
            "Correct the address in the topology file, unless the host has several.");
    }

    // A Host of ssh_config has no DNS name. That is no fault.
    private static async Task<bool> IsOneOfAsync(
        string name, IReadOnlyList<string> addresses, CancellationToken cancellation)
    {
        if (IPAddress.TryParse(name, out _))
        {
            return false;
        }

        try
        {
            var resolved = await Dns.GetHostAddressesAsync(name, cancellation).ConfigureAwait(false);
            return resolved.Any(address => addresses.Contains(address.ToString()));
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
