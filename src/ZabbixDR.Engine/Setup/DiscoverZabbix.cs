using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Setup;

/// <summary>Discovers Zabbix's database, the servers that it lists, and their way to it.</summary>
/// <param name="found">The discovery.</param>
/// <param name="databaseNode">A node with PostgreSQL.</param>
/// <param name="postgres">Its server.</param>
/// <param name="client">Its client; null if no login works, which the user knows already.</param>
internal sealed class DiscoverZabbix(
    DiscoveredDeployment found, INode databaseNode, PostgresSettings postgres, PostgresClient? client)
{
    private const string Databases = "SELECT datname::text FROM pg_database "
        + "WHERE datallowconn AND NOT datistemplate ORDER BY datname <> 'zabbix', datname";

    private const string Clients = "SELECT DISTINCT host(client_addr) FROM pg_stat_activity "
        + "WHERE datname = current_database() AND client_addr IS NOT NULL";

    private ZabbixSettings _settings = new();

    /// <summary>The server that the discovery began at, and has added already.</summary>
    public InstalledZabbix? Known { get; init; }

    /// <summary>The addresses from which Zabbix's database has sessions.</summary>
    public IReadOnlyList<string> ClientAddresses { get; private set; } = [];

    /// <summary>The settings, null if all are the defaults; and the name of the database.</summary>
    public async Task<(ZabbixSettings?, string Database)> RunAsync(CancellationToken cancellation)
    {
        _settings = Known?.Settings ?? _settings;
        var database = client is null ? null : await found.OrWarnAsync(
            "nodes",
            "The Zabbix servers could not be read from the database; add them to the file.",
            () => SearchAsync(cancellation)).ConfigureAwait(false);
        database ??= Known?.Startup["DBName"] ?? postgres.Database;
        return (_settings == new ZabbixSettings() ? null : _settings, database);
    }

    /// <summary>The rows of ha_node in a database; by default in the first one that has this table.</summary>
    /// <exception cref="DrException">Those of <see cref="PostgresClient"/>.</exception>
    public static async Task<IReadOnlyList<ZabbixHaNode>> ReadServersAsync(
        INode node, PostgresSettings postgres, string? database, CancellationToken cancellation) =>
        (await FindAsync(node, new(postgres), database, cancellation).ConfigureAwait(false))?.Servers ?? [];

    /// <summary>
    /// The servers that exist. Zabbix keeps the row of a server that was renamed, or ran alone before.
    /// </summary>
    internal static IEnumerable<ZabbixHaNode> Current(IReadOnlyList<ZabbixHaNode> servers) => servers.Where(server =>
        IsRunning(server) || !servers.Any(other => other.LastAccess > server.LastAccess
            && (server.Name.Length == 0 || (other.Address == server.Address && other.Address != "localhost"))));

    private static bool IsRunning(ZabbixHaNode server) =>
        server.Status is ZabbixHaStatus.Active or ZabbixHaStatus.Standby;

    private static async Task<(string Name, IReadOnlyList<ZabbixHaNode> Servers)?> FindAsync(
        INode node, PostgresClient client, string? database, CancellationToken stop)
    {
        DrException? first = null;
        var names = database is null
            ? await ListAsync(client, node, Psql.MaintenanceDatabase, Databases, stop).ConfigureAwait(false)
            : [database];
        foreach (var name in names)
        {
            var (servers, failure) = await DrException.TryAsync(() => client.ReadInAsync(
                node, name, (session, end) => ZabbixDatabase.ReadHaNodesAsync(session, node.Name, end), stop))
                .ConfigureAwait(false);
            if (servers is not null)
            {
                return (name, servers);
            }

            first ??= failure;
        }

        return first is null ? null : throw first;
    }

    private async Task<string?> SearchAsync(CancellationToken cancellation)
    {
        if (await FindAsync(databaseNode, client!, Known?.Startup["DBName"], cancellation).ConfigureAwait(false)
            is not var (name, servers))
        {
            return null;
        }

        await AddAsync(name, servers, cancellation).ConfigureAwait(false);
        return name;
    }

    private async Task AddAsync(string database, IReadOnlyList<ZabbixHaNode> servers, CancellationToken cancellation)
    {
        ClientAddresses = await ListAsync(client!, databaseNode, database, Clients, cancellation).ConfigureAwait(false);
        foreach (var server in Current(servers).Where(one => one.Name != Known?.Startup.File.HaName))
        {
            await AddAsync(server, ClientAddresses, cancellation).ConfigureAwait(false);
        }

        var proxies = await found.OrWarnAsync(
            "nodes",
            "The proxies could not be read from the database; add them to the file.",
            async () => await client!.ReadInAsync(databaseNode, database, ProxyAddresses.ReadAsync, cancellation)
                .ConfigureAwait(false)).ConfigureAwait(false);
        await DiscoverProxies.RunAsync(found, proxies ?? [], cancellation).ConfigureAwait(false);
    }

    // Without NodeAddress, a server calls itself localhost. It is then one of the database's clients.
    private async Task AddAsync(ZabbixHaNode server, IReadOnlyList<string> clients, CancellationToken cancellation)
    {
        ZabbixServerFile? file = null;
        var name = server.Name.Length > 0 ? server.Name : "zabbix-server";
        var isNamed = DiscoveredHosts.IsRemote(server.Address);
        string[] addresses = isNamed
            ? [server.Address]
            : [.. clients, server.Name, .. found.Hosts.Select(host => host.Address)];
        var (node, failure) = await found.Ssh.FindAsync(addresses, IsServerAsync, cancellation).ConfigureAwait(false);
        if (node is null && isNamed && !IsRunning(server) && file?.HaName is [_, ..])
        {
            // The server at this address has another name by now.
            return;
        }

        if (node is null && !isNamed)
        {
            found.Warn("nodes", $"The Zabbix server {name} has no NodeAddress, and was not found. Add it to the file.");
            return;
        }

        var database = node is null ? null : await VirtualAddressAsync(file, cancellation).ConfigureAwait(false);
        var host = new DiscoveredHost(name, node?.Definition.Address ?? server.Address, NodeRole.ZabbixServer);
        var reached = await found.AddAsync([host with { Database = database }], cancellation).ConfigureAwait(false);
        if (node is null && reached.Count > 0)
        {
            found.Warn("nodes", $"The configuration of {name} was not found at {server.Address}. {failure?.Message}");
        }

        async Task<bool> IsServerAsync(INode candidate)
        {
            var service = await RunningService.FindAsync(candidate, "zabbix_server", cancellation)
                .ConfigureAwait(false);
            var path = service?.File(".conf") ?? found.Layout.ZabbixServerConfigFile;
            file = await ZabbixServerFile.ReadAsync(candidate, path, cancellation).ConfigureAwait(false);
            var isServer = file?.HaName == server.Name && (isNamed || service is not null);
            _settings = !isServer || service is null ? _settings : new ZabbixSettings
            {
                ServerUnit = DiscoveredDeployment.UnlessDefault(service.Unit, found.Layout.ZabbixServerUnit),
                ServerConfigFile = DiscoveredDeployment.UnlessDefault(path, found.Layout.ZabbixServerConfigFile),
            };
            return isServer;
        }
    }

    private async Task<DatabaseAddress?> VirtualAddressAsync(ZabbixServerFile? file, CancellationToken cancellation)
    {
        if (file?.Databases is not [var only] || !DiscoveredHosts.IsRemote(only.Address))
        {
            return null;
        }

        var ip = await found.Ssh.ResolveAsync(only.Address, cancellation).ConfigureAwait(false);
        return found.Hosts.Exists(host => host.Role == NodeRole.Postgres && host.Ip == ip) ? null : only;
    }

    private static Task<IReadOnlyList<string>> ListAsync(
        PostgresClient client, INode node, string database, string query, CancellationToken cancellation) =>
        client.ReadInAsync(
            node,
            database,
            (session, stop) => session.QueryAsync("Looking for Zabbix", query, row => row.GetString(0), stop),
            cancellation);
}
