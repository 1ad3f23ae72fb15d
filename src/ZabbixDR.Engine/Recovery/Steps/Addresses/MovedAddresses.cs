using System.Net;
using System.Net.Sockets;
using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Recovery.Steps.Addresses;

/// <summary>Finds which addresses have changed since each archive.</summary>
internal static class MovedAddresses
{
    /// <summary>
    /// The moves for the files of each archive. They name other nodes too, which may have moved earlier.
    /// </summary>
    /// <exception cref="DrException">Those of the nodes that are restored.</exception>
    public static async Task<Dictionary<ArchiveToRestore, List<AddressMove>>> FindAsync(
        DeploymentSession deployment, ArchivesToRestore archives, CancellationToken cancellation)
    {
        var own = new Dictionary<ArchiveToRestore, List<AddressMove>>();
        var sites = HostAddresses.OfSites(deployment.Topology);
        foreach (var (archive, manifest) in archives.Manifests)
        {
            var ofNodes = await Task.WhenAll(
                from old in manifest.Nodes
                join node in deployment.Nodes.All on old.Name equals node.Name
                select OfNodeAsync(deployment, new(archive, old), archives.Nodes.ContainsKey(node.Name), cancellation))
                .ConfigureAwait(false);
            var before = manifest.SiteAddresses
                ?? await InferSitesAsync(deployment, archives, [.. ofNodes.SelectMany(moves => moves)], cancellation)
                    .ConfigureAwait(false);

            // An address that several nodes advertise is a virtual one, also if the topology does not name it.
            var ofHosts = ofNodes.SelectMany(moves => moves).GroupBy(move => move.Old)
                .Where(same => same.Count() == 1 && !before.Values.Contains(same.Key)).Select(same => same.First());
            own[archive] = [.. ofHosts, .. AddressMove.OfSites(before, sites)];
        }

        // A later archive lacks a node that was lost by then, but the files of the others still have its old address.
        return own.ToDictionary(one => one.Key, one => one.Value.UnionBy(
            own.Values.SelectMany(moves => moves).Where(move => archives.Manifests[one.Key] is var manifest
                && manifest.Find(move.Owner) is null && OwnerOf(move.Old, manifest) is null),
            move => move.Old).ToList());
    }

    /// <summary>The node that had an address at the time of an archive; null if none is known.</summary>
    public static string? OwnerOf(string address, ConfigurationManifest manifest) => manifest.Nodes
        .FirstOrDefault(node => node.Read && (node.Address == address || node.Facts?.Addresses?.Main == address))?.Name;

    private static async Task<IEnumerable<AddressMove>> OfNodeAsync(
        DeploymentSession deployment, ArchivedNode archived, bool isRestored, CancellationToken cancellation)
    {
        var (old, node) = (archived.Files, deployment.Nodes.Get(archived.Files.Name));
        var isUnchanged = old.Address == node.Definition.Address && HostAddresses.IpOf(old.Address) is not null;
        if (!isRestored && isUnchanged)
        {
            return [];
        }

        var (now, failure) = await DrException.TryAsync(() => HostAddresses.ReadAsync(node, cancellation))
            .ConfigureAwait(false);
        if (failure is not null && isRestored)
        {
            throw failure;
        }

        var before = old.Facts?.Addresses;
        var moves = AddressMove.Of(node.Definition, old.Address, before, now);
        if (now is null || (before is not null && (moves.Count == 0 || before.All.Count == 1)))
        {
            return moves;
        }

        // The services may use a further address of an interface, and format 1 has only what they advertise.
        var advertised = (await AdvertisedAsync(deployment, archived, node, cancellation).ConfigureAwait(false))
            .Except(moves.Select(move => move.Old)).Where(address => before?.Has(address) is not false).ToList();
        var hasStayed = before is null && (advertised.Count == 0 || advertised.Exists(now.Has)
            || advertised.Intersect(await ResolveAsync(node.Definition.Address, cancellation).ConfigureAwait(false))
                .Any());
        return moves.Concat((hasStayed ? [] : advertised).SelectMany(address =>
            AddressMove.Of(node.Definition, null, new(address, new Dictionary<string, string>(), []), now)));
    }

    // Format 1 has no virtual addresses. A moved Zabbix server's DBHost was that of its site, unless a node had it.
    private static async Task<Dictionary<string, string>> InferSitesAsync(
        DeploymentSession deployment, ArchivesToRestore archives, List<AddressMove> moves,
        CancellationToken cancellation)
    {
        var (topology, sites) = (deployment.Topology, HostAddresses.OfSites(deployment.Topology));
        var known = sites.Values.Concat(topology.Nodes.Select(node => node.Address)).ToList();
        var moved = moves.Where(move => !known.Contains(move.Old)).Select(move => move.Owner)
            .Intersect(archives.Nodes.Keys).ToList();
        known.AddRange(moves.Select(move => move.Old));
        foreach (var node in moved.Select(deployment.Nodes.Get))
        {
            var files = new RestoredFiles(deployment.Configuration, archives.Nodes[node.Name], node);
            var host = await OfZabbixAsync(topology, node, files, "DBHost", cancellation).ConfigureAwait(false);
            var name = HostAddresses.NameOf("database", node.Definition.Site);
            if (IsRemote(host) && !known.Contains(host!) && sites.ContainsKey(name))
            {
                sites[name] = host!;
            }
        }

        return sites;
    }

    // An address in front of NAT is on no interface, but the topology leads to it.
    private static async Task<IEnumerable<string>> ResolveAsync(string host, CancellationToken cancellation)
    {
        try
        {
            return (await Dns.GetHostAddressesAsync(host, cancellation).ConfigureAwait(false)).Select(one => $"{one}");
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            // It may be a Host of ssh_config.
            return [];
        }
    }

    private static async Task<IEnumerable<string>> AdvertisedAsync(
        DeploymentSession deployment, ArchivedNode archived, INode node, CancellationToken cancellation)
    {
        if (archived.Files is { Read: false } or { IsGuessed: true })
        {
            return [];
        }

        var files = new RestoredFiles(deployment.Configuration, archived, node);
        var settings = await ReadNodeSettings
            .RunAsync(deployment.Topology, node, files, deployment.Secrets, cancellation)
            .ConfigureAwait(false);
        var zabbix = await OfZabbixAsync(deployment.Topology, node, files, "NodeAddress", cancellation)
            .ConfigureAwait(false);
        return settings.Settings.Where(one => one.Subject == Agreement.Addresses).Select(one => one.Value)
            .Append(zabbix).OfType<string>().Where(IsRemote);
    }

    // The host in a setting of the Zabbix server; null if the node has none, or if the setting is a list.
    private static async Task<string?> OfZabbixAsync(
        DrTopology topology, INode node, RestoredFiles files, string setting, CancellationToken cancellation)
    {
        if (!node.Definition.Roles.Contains(NodeRole.ZabbixServer))
        {
            return null;
        }

        var zabbix = await new SettingsReader(topology, node, cancellation, files).FindZabbixAsync()
            .ConfigureAwait(false);
        return Uri.TryCreate($"tcp://{zabbix?.Startup[setting]}", UriKind.Absolute, out var url) ? url.IdnHost : null;
    }

    private static bool IsRemote(string? host) =>
        HostAddresses.IpOf(host) is { } address && !IPAddress.IsLoopback(address);
}
