using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Setup;

/// <summary>
/// Discovers a deployment. It begins at one node, and logs in to the hosts that it learns of there.
/// Data that cannot be read becomes a note, not a guess.
/// </summary>
public static class DiscoverTopology
{
    /// <summary>Discovers the deployment.</summary>
    /// <param name="request">Where to begin.</param>
    /// <param name="session">The login data of this session.</param>
    /// <param name="messages">Receives a warning for data that could not be read.</param>
    /// <exception cref="DrException">
    /// <c>PatroniNotFound</c>, <c>PlatformUnknown</c>, <c>PatroniFileUnreadable</c>, <c>ZabbixDatabaseNotFound</c>,
    /// <c>ZabbixDatabaseUnclear</c>, <c>ServerManagedElsewhere</c>, <c>ServerIsStandby</c>, and those of
    /// <see cref="INode"/>.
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
            await ssh.RequireSudoAsync(RunAs.Root, cancellation).ConfigureAwait(false);
            var found = new DiscoveredDeployment(request, ssh, layout, messages);
            var topology = DraftDefaults.Complete(
                await ReadAsync(request, found, session.Secrets, cancellation).ConfigureAwait(false));
            if (!found.Hosts.Exists(host => host.Role == NodeRole.ZabbixServer))
            {
                found.Warn(
                    "nodes", "No Zabbix server was found. Add each one, so that a recovery stops and starts it.");
            }

            found.Notes["sites"] = "The sites are guessed from names such as pg-siteA, or else from the networks. "
                + "Check them, and the site of each node.";
            found.Notes["etcd.snapshots"] = "Keep snapshots at both sites: list a node of each site under copies.";
            string?[] folders = [topology.Etcd?.SnapshotDirectory, topology.Configuration?.Directory];
            return new TopologyDraft(topology, found.Notes)
            {
                Files = found.Files,
                IsRepositoryNew = found.IsRepositoryNew,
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
            .ConfigureAwait(false);
        if (file is null)
        {
            // A Patroni that runs without a file that can be found still manages its server.
            var single = service is null
                ? await new DiscoverSingleServer(request, found).RunAsync(cancellation).ConfigureAwait(false)
                : null;
            var missing = unit.ConfigFile ?? layout.PatroniConfigFile;
            return single ?? throw PatroniNotFound(node, service is null ? null : missing);
        }

        var cluster = new DiscoverPatroni(found, file, unit.User);
        var (patroni, postgres, servers) = await cluster.RunAsync(secrets, cancellation).ConfigureAwait(false);
        var etcd = await new DiscoverEtcd(found, file, unit.User).RunAsync(cancellation).ConfigureAwait(false);
        patroni = await cluster.AddTlsAsync(patroni, servers, cancellation).ConfigureAwait(false);
        var pooler = await DiscoverPooler.OrWarnAsync(found, servers.Prepend(node).Distinct(), cancellation)
            .ConfigureAwait(false);
        var client = await new DiscoverLogin(found, node, postgres)
            .OfClusterAsync(file, cluster.Dynamic, servers, cancellation).ConfigureAwait(false);
        var search = new DiscoverZabbix(found, node, postgres, client);
        var (zabbix, database) = await search.RunAsync(cancellation).ConfigureAwait(false);
        var backups = await new DiscoverPgBackRest(found, postgres).RunAsync(servers, cancellation)
            .ConfigureAwait(false);
        await found.OrWarnAsync(
            "nodes",
            "The load balancers could not be searched; add them to the file, with roles: [].",
            async () => await new DiscoverLoadBalancers(found, patroni.RestPort)
                .RunAsync(search.ClientAddresses, cancellation).ConfigureAwait(false)).ConfigureAwait(false);
        var (sites, nodes) = DiscoveredLayout.Of(found.Hosts);
        return new DrTopology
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
        };
    }

    /// <error>The node runs neither PostgreSQL nor Zabbix, or its Patroni has no configuration file.</error>
    private static DrException PatroniNotFound(INode node, string? file) => DrException.Of(
        DrErrorKind.NotFound,
        node.Name,
        file is null ? "Looking for PostgreSQL" : "Looking for Patroni",
        file is null ? "neither PostgreSQL nor a Zabbix server runs there" : $"{file} does not exist",
        "Name a node that runs Zabbix's PostgreSQL. PostgreSQL in a container, and a Zabbix on MySQL, MariaDB "
            + "or Oracle, are not supported.");
}
