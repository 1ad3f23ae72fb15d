namespace ZabbixDR.Engine.Topology;

/// <summary>Paths and units on a node: from the topology if it sets them, else from the node's platform.</summary>
/// <param name="layout">The layout of the platform.</param>
public sealed class NodePaths(DrTopology topology, PlatformLayout layout)
{
    /// <summary>The layout of the platform.</summary>
    public PlatformLayout Layout => layout;

    /// <summary>Patroni's configuration file.</summary>
    public string PatroniConfigFile => topology.Patroni?.ConfigFile ?? layout.PatroniConfigFile;

    public string PatroniUnit => topology.Patroni?.Unit ?? layout.PatroniUnit;

    /// <summary>The unit that starts and stops PostgreSQL: Patroni's, or that of a single server.</summary>
    public string DatabaseUnit => topology.Layout().Unit(layout);

    /// <summary>The directory of a single server's postgresql.conf; null where Patroni decides that.</summary>
    public string? PostgresConfigDirectory => topology.Layout().ConfigDirectory(layout);

    /// <summary>PostgreSQL's data directory; null if the topology has no PostgreSQL.</summary>
    public string? PostgresDataDirectory => topology.Postgres is { } postgres
        ? postgres.DataDirectory ?? layout.PostgresDataDirectory(postgres.Version)
        : null;

    /// <summary>The directory of PostgreSQL's programs; null if the topology has no PostgreSQL.</summary>
    public string? PostgresBinDirectory => topology.Postgres is { } postgres
        ? postgres.BinDirectory ?? layout.PostgresBinDirectory(postgres.Version)
        : null;

    /// <summary>pgBackRest's possible configuration files. The first one that exists counts.</summary>
    public IReadOnlyList<string> PgBackRestConfigFiles =>
        topology.PgBackRest?.ConfigFile is { } file ? [file] : layout.PgBackRestConfigFiles;

    public string EtcdUnit => topology.Etcd?.Unit ?? layout.EtcdUnit;

    public string EtcdDataDirectory => topology.Etcd?.DataDirectory ?? layout.EtcdDataDirectory;

    public string ZabbixServerUnit => topology.Zabbix?.ServerUnit ?? layout.ZabbixServerUnit;

    /// <summary>The Zabbix server's configuration file.</summary>
    public string ZabbixServerConfigFile => topology.Zabbix?.ServerConfigFile ?? layout.ZabbixServerConfigFile;

    /// <summary>The unit of a role; null if the role has none.</summary>
    public string? UnitOf(NodeRole role) => role switch
    {
        NodeRole.Postgres => DatabaseUnit,
        NodeRole.Etcd => EtcdUnit,
        NodeRole.ZabbixServer => ZabbixServerUnit,
        _ => null,
    };
}
