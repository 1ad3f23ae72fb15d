using System.Net;
using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Topology;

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
            var ofSites =
                from old in manifest.SiteAddresses ?? sites
                where HostAddresses.IpOf(old.Value) is not null
                    && sites.GetValueOrDefault(old.Key, old.Value) != old.Value
                select new AddressMove(old.Key, old.Value, sites[old.Key], IsClient: false);
            own[archive] = [.. ofNodes.SelectMany(moves => moves), .. ofSites];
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
        if (!isRestored && (isUnchanged || old.Address is null))
        {
            return [];
        }

        var (now, failure) = await DrException.TryAsync(() => HostAddresses.ReadAsync(node, cancellation))
            .ConfigureAwait(false);
        if (failure is not null && isRestored)
        {
            throw failure;
        }

        if (old.Address is not null)
        {
            return AddressMove.Of(node.Definition, old.Address, old.Facts?.Addresses, now);
        }

        // Format 1 has no address, but the services advertise theirs. One in front of NAT is that of the topology.
        var advertised = await AdvertisedAsync(deployment, archived, node, cancellation).ConfigureAwait(false);
        return advertised.Where(address => address != node.Definition.Address).Distinct().SelectMany(address =>
            AddressMove.Of(node.Definition, null, new(address, new Dictionary<string, string>(), []), now));
    }

    private static async Task<IEnumerable<string>> AdvertisedAsync(
        DeploymentSession deployment, ArchivedNode archived, INode node, CancellationToken cancellation)
    {
        if (!archived.Files.Read)
        {
            return [];
        }

        var files = new RestoredFiles(deployment.Configuration, archived, node);
        var settings = await ReadNodeSettings
            .RunAsync(deployment.Topology, node, files, deployment.Secrets, cancellation)
            .ConfigureAwait(false);
        var found = settings.Settings.Where(one => one.Subject == Agreement.Addresses).Select(one => one.Value)
            .ToList();
        if (node.Definition.Roles.Contains(NodeRole.ZabbixServer))
        {
            var paths = new NodePaths(
                deployment.Topology, await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false));
            var zabbix = await new SettingsSource(node, paths, files, cancellation).ZabbixAsync().ConfigureAwait(false);
            var endpoint = $"tcp://{zabbix?.Startup["NodeAddress"]}";
            found.Add(Uri.TryCreate(endpoint, UriKind.Absolute, out var url) ? url.IdnHost : null);
        }

        return found.OfType<string>()
            .Where(one => HostAddresses.IpOf(one) is { } address && !IPAddress.IsLoopback(address));
    }
}
