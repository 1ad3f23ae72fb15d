namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>The subjects on which the topology, the running cluster and the backups can differ.</summary>
[Flags]
internal enum Agreement
{
    None = 0,

    /// <summary>The topology has the member that holds Patroni's leader lock.</summary>
    Leader = 1,

    /// <summary>The topology has each member that Patroni may promote by itself now.</summary>
    Successors = 2,

    /// <summary>The topology has each member of Patroni whose tags allow a promotion.</summary>
    PatroniMembers = 4,

    EtcdMembers = 8,

    Addresses = 16,

    /// <summary>Patroni's scope and namespace, which tell one cluster from another.</summary>
    Scope = 32,

    /// <summary>PostgreSQL's major version.</summary>
    Version = 64,

    SystemIdentifier = 128,

    /// <summary>PostgreSQL's data directory and port.</summary>
    Paths = 256,

    /// <summary>The stanza, and where its repositories are.</summary>
    Repositories = 512,

    RepositoryKeys = 1024,

    /// <summary>The passwords with which the services log in to PostgreSQL and etcd.</summary>
    Logins = 2048,

    /// <summary>The certificates of etcd's members and of Patroni as their client.</summary>
    Certificates = 4096,

    /// <summary>What no plan depends on. Such a difference is only reported.</summary>
    Other = 8192,
}
