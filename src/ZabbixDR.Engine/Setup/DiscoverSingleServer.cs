using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Observation.SingleServer;

namespace ZabbixDR.Engine.Setup;

/// <summary>Discovers Zabbix on one plain PostgreSQL server. The two may share a host.</summary>
internal sealed class DiscoverSingleServer(DiscoveryRequest request, DiscoveredDeployment found)
{
    private const string Facts =
        """
        SELECT current_setting('config_file'), current_setting('archive_command'), pg_is_in_recovery(),
            coalesce((SELECT sender_host FROM pg_stat_wal_receiver), ''),
            ARRAY(SELECT coalesce(host(client_addr), 'this host') FROM pg_stat_replication
                  WHERE state <> 'backup' AND pid NOT IN (
                      SELECT active_pid FROM pg_replication_slots WHERE active AND slot_type = 'logical'))
        """;

    /// <summary>The topology; null if the first node runs neither Zabbix nor PostgreSQL.</summary>
    /// <exception cref="DrException">
    /// <c>ServerManagedElsewhere</c>, <c>ServerIsStandby</c>, and those of <see cref="FindZabbixInstance"/>.
    /// </exception>
    public async Task<DrTopology?> RunAsync(CancellationToken cancellation)
    {
        var zabbix = await InstalledZabbix.FindAsync(found.Ssh.First, found.Layout, cancellation).ConfigureAwait(false);
        if (await new FindZabbixInstance(found.Ssh, zabbix).RunAsync(cancellation).ConfigureAwait(false)
            is not var (node, instance))
        {
            return null;
        }

        var login = new DiscoverLogin(found, node, instance.Settings);
        var server = await login.IsRefusedAsync(cancellation).ConfigureAwait(false)
            ? await ReadFilesAsync(node, instance.Settings, cancellation).ConfigureAwait(false)
            : await AskAsync(node, instance.Settings, cancellation).ConfigureAwait(false);
        var postgres = await CheckServerAsync(node, instance, server, cancellation).ConfigureAwait(false);
        var client = await login.OfSingleServerAsync(node == found.Ssh.First ? zabbix : null, cancellation)
            .ConfigureAwait(false);
        await AddAsync(node, NodeRole.Postgres, cancellation).ConfigureAwait(false);
        if (zabbix is not null)
        {
            await AddAsync(found.Ssh.First, NodeRole.ZabbixServer, cancellation).ConfigureAwait(false);
        }

        var pooler = await DiscoverPooler.OrWarnAsync(found, [node], cancellation).ConfigureAwait(false);
        var (settings, database) = await new DiscoverZabbix(found, node, postgres, client) { Known = zabbix }
            .RunAsync(cancellation).ConfigureAwait(false);
        var backups = await new DiscoverPgBackRest(found, postgres)
            .OfSingleServerAsync(node, server.Command, cancellation).ConfigureAwait(false);
        var nodes = DiscoveredLayout.Of(found.Hosts).Nodes;
        return new DrTopology
        {
            Name = request.Name ?? DraftDefaults.SingleServer,
            Path = request.Path,
            Access = request.Access,
            Sites = [new DrSite(ServerLayouts.OnlySite, null)],
            Nodes = [.. nodes.Select(one => one with { Site = ServerLayouts.OnlySite })],
            Postgres = postgres with { Database = database },
            Pooler = pooler,
            PgBackRest = backups,
            Zabbix = settings,
        };
    }

    private static async Task<Server> ReadFilesAsync(INode node, PostgresSettings running, CancellationToken stop)
    {
        var files = await ServerSettings.ReadAsync(node, running.User, running.DataDirectory!, stop)
            .ConfigureAwait(false);
        var isStandby = await ServerSettings.IsStandbyAsync(node, running, stop).ConfigureAwait(false);
        return new(files.ConfigFile, files.ArchiveCommand, isStandby, Primary: "", Standbys: []);
    }

    private static async Task<Server> AskAsync(INode node, PostgresSettings running, CancellationToken cancellation)
    {
        var facts = await new PostgresClient(running).ReadInAsync(
            node,
            Psql.MaintenanceDatabase,
            (session, stop) => session.QueryAsync(
                "Reading PostgreSQL's settings",
                Facts,
                row => new Server(File: row.SafeString(0), Command: row.SafeString(1), IsStandby: row.GetBoolean(2),
                    Primary: row.SafeString(3), Standbys: row.GetFieldValue<string[]>(4)),
                stop),
            cancellation).ConfigureAwait(false);
        return facts[0];
    }

    private async Task<PostgresSettings> CheckServerAsync(
        INode node, RunningInstance instance, Server server, CancellationToken cancellation)
    {
        var (running, config) = (instance.Settings, AsOwner.FolderOf(server.File));
        var manager = await ForeignManager.FindAsync(node, running.DataDirectory!, config, running.User, cancellation)
            .ConfigureAwait(false);
        if (manager?.Refusal(node.Name) is { } refusal)
        {
            // The Zabbix host of a cluster has no Patroni, so a discovery that begins there arrives here.
            var isCluster = manager.Program == "Patroni" && node != found.Ssh.First;
            throw isCluster ? refusal.WithOnly($"Use that host: -FromNode {node.Definition.Address}.") : refusal;
        }

        if (server.IsStandby)
        {
            throw ServerIsStandby(node, server.Primary);
        }

        var layout = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        var postgres = instance.ForTopology(layout, config);
        if (running.Unit is null)
        {
            found.Warn("postgres.unit", $"No systemd unit has started PostgreSQL, so {postgres.Unit} is a guess. "
                + "Check it. Then stop the server, and start it through that unit.");
        }

        if (server.Standbys.Length > 0)
        {
            found.Warn("postgres", $"A standby streams from this server: {string.Join(", ", server.Standbys)}. It is "
                + "not a node in this file, and is not backed up. After a recovery that replaces the data, you must "
                + "rebuild it by hand.");
        }

        return postgres;
    }

    private async Task AddAsync(INode node, NodeRole role, CancellationToken cancellation)
    {
        var name = await DiscoveredHosts.ReadNameAsync(node, cancellation).ConfigureAwait(false);
        var host = new DiscoveredHost(name ?? YamlSection.Dashed($"{role}"), node.Definition.Address, role);
        await found.AddAsync([host], cancellation).ConfigureAwait(false);
    }

    /// <error>The discovery began at a standby.</error>
    private static DrException ServerIsStandby(INode node, string primary) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        "Looking for Zabbix's database",
        primary.Length > 0 ? $"PostgreSQL there is a standby of {primary}" : "PostgreSQL there is in recovery",
        "Name the host of the primary with -FromNode.");

    private sealed record Server(string File, string Command, bool IsStandby, string Primary, string[] Standbys);
}
