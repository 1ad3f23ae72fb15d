namespace ZabbixDR;

/// <summary>
/// The role of a node. The topology file writes these names in lower case with hyphens: <c>zabbix-server</c>.
/// </summary>
public enum NodeRole
{
    /// <summary>Runs PostgreSQL and pgBackRest. On a cluster, Patroni manages PostgreSQL.</summary>
    Postgres,

    /// <summary>Runs a member of the etcd cluster in which Patroni stores its state.</summary>
    Etcd,

    /// <summary>Runs a Zabbix server, alone or as a node of Zabbix's high-availability cluster.</summary>
    ZabbixServer,

    /// <summary>Runs the Zabbix web frontend.</summary>
    Frontend,

    /// <summary>Runs a Zabbix proxy.</summary>
    Proxy,

    /// <summary>Stores a pgBackRest repository, and runs no other part of the deployment.</summary>
    Repository,

    /// <summary>Has free space for restore drills.</summary>
    Scratch,
}
