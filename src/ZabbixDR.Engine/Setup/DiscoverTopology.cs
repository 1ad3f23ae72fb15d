using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Setup;

/// <summary>
/// Discovers a deployment. It begins at one node that runs Patroni, and logs in to the hosts that it learns of there.
/// Data that cannot be read becomes a note, not a guess.
/// </summary>
public static class DiscoverTopology
{
    /// <summary>Discovers the deployment.</summary>
    /// <param name="request">Where to begin.</param>
    /// <param name="session">The login data of this session.</param>
    /// <param name="messages">Receives a warning for data that could not be read.</param>
    /// <param name="cancellation">Ends the discovery.</param>
    /// <exception cref="DrException">
    /// <c>PatroniNotFound</c>, <c>PlatformUnknown</c>, <c>PatroniFileUnreadable</c>, and those of <see cref="INode"/>.
    /// </exception>
    public static async Task<TopologyDraft> RunAsync(
        DiscoveryRequest request,
        SessionAccess session,
        IProgress<OperationMessage> messages,
        CancellationToken cancellation)
    {
        var ssh = new DiscoveredHosts(request, session);
        await using (ssh.ConfigureAwait(false))
        {
            var layout = await NodePlatform.ReadAsync(ssh.First, cancellation).ConfigureAwait(false);
            var found = new DiscoveredDeployment(request, ssh, layout, messages);
            var topology = await ReadAsync(request, found, session.Secrets, cancellation).ConfigureAwait(false);
            found.Notes["sites"] = "Guessed from names such as pg-siteA; otherwise one network is one site. "
                + "Check this, and the sites of the nodes.";
            found.Notes["etcd.snapshots"] = "Keep the snapshots at both sites: copies names nodes that get each one.";
            string?[] folders = [topology.Etcd?.SnapshotDirectory, topology.Configuration?.Directory];
            return new TopologyDraft(topology, found.Notes)
            {
                Files = found.Files,
                Folders = [.. folders.Append(request.SecretDirectory).OfType<string>()],
            };
        }
    }

    private static async Task<DrTopology> ReadAsync(
        DiscoveryRequest request, DiscoveredDeployment found, SecretReader secrets, CancellationToken cancellation)
    {
        var (node, layout) = (found.Ssh.First, found.Layout);
        var service = await RunningService.FindAsync(node, "patroni", cancellation).ConfigureAwait(false);
        var unit = await PatroniUnit.ReadAsync(node, service?.Unit ?? layout.PatroniUnit, cancellation)
            .ConfigureAwait(false);
        var file = await PatroniOnNode.ReadAsync(node, unit, layout.PatroniConfigFile, cancellation)
            .ConfigureAwait(false) ?? throw PatroniNotFound(node, unit.ConfigFile ?? layout.PatroniConfigFile);
        var (patroni, postgres, servers) = await new DiscoverPatroni(found, file, unit.User)
            .RunAsync(secrets, cancellation).ConfigureAwait(false);
        var etcd = await new DiscoverEtcd(found, file, unit.User).RunAsync(cancellation).ConfigureAwait(false);
        var pooler = await found.OrWarnAsync(
            "postgres",
            "The pooler could not be read; add it to the file.",
            () => DiscoverPooler.RunAsync(servers.Prepend(node).Distinct(), cancellation)).ConfigureAwait(false);
        var search = new DiscoverZabbix(found, postgres);
        var (zabbix, database) = await search.RunAsync(cancellation).ConfigureAwait(false);
        var backups = await new DiscoverPgBackRest(found, postgres).RunAsync(servers, cancellation)
            .ConfigureAwait(false);
        await found.OrWarnAsync(
            "nodes",
            "The load balancers could not be searched; add them to the file, with roles: [].",
            async () => await new DiscoverLoadBalancers(found, patroni.RestPort)
                .RunAsync(search.ClientAddresses, cancellation).ConfigureAwait(false)).ConfigureAwait(false);
        if (!found.Hosts.Exists(host => host.Role == NodeRole.ZabbixServer))
        {
            found.Warn("nodes", "No Zabbix server was found. Add each one, so that a recovery stops and starts it.");
        }

        var (sites, nodes) = DiscoveredLayout.Of(found.Hosts);
        return DraftDefaults.Complete(new DrTopology
        {
            Name = request.Name ?? patroni.Scope,
            Path = request.Path,
            Access = request.Access,
            Sites = sites,
            Nodes = nodes,
            Postgres = postgres with { Database = database },
            Pooler = pooler,
            Patroni = patroni with { Unit = DiscoveredDeployment.UnlessDefault(service?.Unit, layout.PatroniUnit) },
            Etcd = etcd,
            PgBackRest = backups,
            Zabbix = zabbix,
        });
    }

    /// <error>The node has no Patroni configuration.</error>
    private static DrException PatroniNotFound(INode node, string file) => DrException.Of(
        DrErrorKind.NotFound,
        node.Name,
        "Looking for Patroni",
        $"{file} does not exist",
        "Name a node that runs PostgreSQL under Patroni. PostgreSQL without Patroni, and a Zabbix on MySQL, MariaDB "
            + "or Oracle, are not supported.");
}
