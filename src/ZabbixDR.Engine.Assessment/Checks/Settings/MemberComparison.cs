using System.Net;
using System.Net.Sockets;
using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Checks.Settings;

/// <summary>Reports <see cref="MemberDrift"/> with one result for each node and each unlisted member.</summary>
/// <checks commands="Test-DrTopology">
/// <check id="etcd.members">etcd's members and their addresses match the topology.</check>
/// <check id="patroni.members">Patroni's members and their addresses match the topology.</check>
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
        return await OfAsync(state, cancellation).ConfigureAwait(false);
    }

    internal static async Task<IReadOnlyList<DrCheck>> OfAsync(DeploymentState state, CancellationToken cancellation)
    {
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
        var listed = cluster.Members.Where(member => member.Host is not null)
            .Select(member => new DcsMember(member.Name, member.Host, member.NoFailover));
        var drift = new MemberDrift(state) { Reported = [.. listed] };
        var nodes = state.Topology.NodesWith(NodeRole.Postgres)
            .Select(node => (node, drift.MemberOn(node)?.Host is { } host ? new[] { host } : []));
        return await ReportAsync(PatroniId, "Patroni", nodes, [.. drift.InPatroni], cancellation).ConfigureAwait(false);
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
            return [Verdict.Unknown(EtcdId, null, failure)];
        }

        var found = nodes.Select(node => (node, HostsOf(node)));
        return await ReportAsync(EtcdId, "etcd", found, [.. state.Drift.Members.InEtcd], cancellation)
            .ConfigureAwait(false);

        string[] HostsOf(DrTopologyNode node) =>
        [
            .. members.Where(member => member.Node == node.Name).SelectMany(member => member.ClientUrls)
                .Select(url => PatroniFile.HostAndPort(url.OriginalString).Host ?? url.OriginalString),
        ];
    }

    private static async Task<IReadOnlyList<DrCheck>> ReportAsync(
        string id,
        string system,
        IEnumerable<(DrTopologyNode Node, string[] Addresses)> nodes,
        List<Difference> differences,
        CancellationToken cancellation)
    {
        var checks = new List<DrCheck>();
        foreach (var (node, addresses) in nodes)
        {
            // In readiness, other checks fail for a node without a member. Here, this one must.
            var absence = differences.Find(one => one.Node == node.Name)?.Finding
                ?? (addresses is [] ? $"{system} has no started member on {node.Name}" : null);
            checks.Add(absence is null
                ? await AddressAsync(system, node, addresses, cancellation).ConfigureAwait(false)
                : Verdict.Fail(node.Name, node.Name, "absent", absence, Verdict.CorrectEither));
        }

        var unlisted = differences.Where(one => one.Node is null).Select(TopologyCurrent.Of);
        checks.AddRange(unlisted.Select(check => check with { Expected = null }));
        return checks.ConvertAll(check => check with { Id = id });
    }

    private static async Task<DrCheck> AddressAsync(
        string system, DrTopologyNode node, IReadOnlyList<string> addresses, CancellationToken cancellation)
    {
        var actual = string.Join(", ", addresses);
        if (node.IsLocal || addresses.Contains(node.Address)
            || await IsOneOfAsync(node.Address, addresses, cancellation).ConfigureAwait(false))
        {
            return Verdict.Pass(node.Name, node.Address, actual);
        }

        return Verdict.Warn(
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
