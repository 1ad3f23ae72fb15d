namespace ZabbixDR.Pipeline.Parameters;

/// <summary>The kind of object that a parameter names.</summary>
public enum TargetKind
{
    /// <summary>A node of the topology that the command changes.</summary>
    Node,

    /// <summary>
    /// A node that the command only reads. Any object of the module that belongs to a node can name it.
    /// </summary>
    NodeOfAnything,

    /// <summary>A node with the role etcd.</summary>
    EtcdNode,

    /// <summary>A member of the etcd cluster. It need not be in the topology.</summary>
    EtcdMember,

    /// <summary>A member of the Patroni cluster.</summary>
    PatroniMember,

    /// <summary>The Patroni cluster.</summary>
    PatroniCluster,

    /// <summary>A node with a lock.</summary>
    LockedNode,

    /// <summary>A recovery run.</summary>
    Run,

    /// <summary>An etcd snapshot.</summary>
    EtcdSnapshot,

    /// <summary>A configuration archive.</summary>
    ConfigurationBackup,

    /// <summary>A backup set.</summary>
    BackupSet,

    /// <summary>A node of the Zabbix high-availability cluster.</summary>
    ZabbixNode,

    /// <summary>What can be lost: a site, a link or a node.</summary>
    Loss,

    /// <summary>A site, also as <c>site A</c>, the way messages name it.</summary>
    Site,

    /// <summary>A topology file.</summary>
    Topology,

    /// <summary>A readiness check.</summary>
    Check,

    /// <summary>A host or template of Zabbix.</summary>
    ZabbixHost,
}
