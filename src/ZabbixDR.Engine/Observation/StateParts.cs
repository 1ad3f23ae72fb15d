namespace ZabbixDR.Engine.Observation;

/// <summary>The parts in which a <see cref="DeploymentState"/> can be read. A part includes those it needs.</summary>
[Flags]
internal enum StateParts
{
    None = 0,

    /// <summary>Each node's login, lock and units.</summary>
    Nodes = 1,

    /// <summary>Each etcd member's health, its list of members, and Patroni's keys.</summary>
    Etcd = 2,

    /// <summary>Each server's role, by the word of its PostgreSQL and of its Patroni.</summary>
    ServerRoles = 4,

    /// <summary>Patroni's members and dynamic configuration.</summary>
    PatroniCluster = 8 | ServerRoles,

    /// <summary>Each server's replication, archiver and settings, and Zabbix's tables.</summary>
    ServerDetails = 16 | PatroniCluster,

    /// <summary>The configuration of the Zabbix servers.</summary>
    Zabbix = 32 | ServerDetails | Nodes,

    Backups = 64,

    /// <summary>All parts above, and a second round of questions for the causes of what does not work.</summary>
    All = 128 | Etcd | Zabbix | Backups,

    /// <summary>
    /// Proof that a server without a socket is stopped: no process works on its data. Only
    /// <see cref="ReadDeployment.ForChangeAsync"/> reads it, and not together with <see cref="ServerDetails"/>.
    /// </summary>
    ServerProcesses = 256 | ServerRoles,
}
