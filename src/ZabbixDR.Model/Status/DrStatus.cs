namespace ZabbixDR;

/// <summary>The state of the whole deployment at one point in time. Unknown values are null.</summary>
[TypeData(nameof(Primary), nameof(HasQuorum), nameof(SyncStandbys), nameof(LossBytes), SerializationDepth = 4)]
public sealed record DrStatus
{
    /// <summary>The name of the deployment.</summary>
    public required string Deployment { get; init; }

    /// <summary>The time of the answers, in UTC, by the clock of the management host.</summary>
    public required DateTimeOffset ObservedAt { get; init; }

    /// <summary>The time that it took to ask all nodes.</summary>
    public required TimeSpan Elapsed { get; init; }

    /// <summary>The nodes, in the order of the topology.</summary>
    public required IReadOnlyList<DrNodeStatus> Nodes { get => field.Listed(); init; }

    /// <summary>True if etcd has a quorum: a member answered a read that needs one.</summary>
    public bool? HasQuorum { get; init; }

    /// <summary>The number of voters in etcd's own list of members.</summary>
    public int? EtcdVoters { get; init; }

    /// <summary>The nodes that form a second etcd cluster beside the deployment's. This is a split brain.</summary>
    public IReadOnlyList<string> SecondEtcdCluster { get => field.Listed(); init; } = [];

    /// <summary>The members of etcd.</summary>
    public IReadOnlyList<EtcdEndpoint> Etcd { get => field.Listed(); init; } = [];

    /// <summary>The Patroni cluster; null for a single server.</summary>
    public PatroniCluster? Patroni { get; init; }

    /// <summary>
    /// The node that accepts writes now, according to PostgreSQL itself, or to Patroni if PostgreSQL did not answer.
    /// Null if there is none, or more than one.
    /// </summary>
    public string? Primary { get; init; }

    /// <summary>
    /// True if no server is known to accept writes, and one whose host is running could not be queried.
    /// </summary>
    public bool IsPrimaryUnknown { get; init; }

    /// <summary>
    /// The nodes that can be promoted without losing data, and are running now; null if Patroni's record cannot be
    /// read.
    /// </summary>
    public IReadOnlyList<string>? SyncStandbys { get => field.Listed(); init; }

    /// <summary>The Zabbix servers, from the database of the primary or of a standby.</summary>
    public IReadOnlyList<ZabbixHaNode> ZabbixNodes { get => field.Listed(); init; } = [];

    /// <summary>True if no copy of Zabbix's database could be read. Its servers and proxies are then unknown.</summary>
    public bool IsZabbixUnknown { get; init; }

    /// <summary>The frontends that the topology names.</summary>
    public IReadOnlyList<ZabbixFrontend> Frontends { get => field.Listed(); init; } = [];

    /// <summary>The Zabbix proxies, from the same database as the servers.</summary>
    public IReadOnlyList<ZabbixProxy> Proxies { get => field.Listed(); init; } = [];

    /// <summary>
    /// The data that would be lost with the primary now, in bytes; 0 if commits wait for a synchronous standby, and
    /// null if it is not known.
    /// </summary>
    public long? LossBytes { get; init; }

    /// <summary>
    /// The time since the primary last archived WAL. This much would be lost if all PostgreSQL servers were lost now.
    /// </summary>
    public TimeSpan? ArchiveAge { get; init; }

    /// <summary>True if the deployment is a single PostgreSQL server, and not a cluster.</summary>
    public bool IsSingleServer { get; init; }

    /// <summary>
    /// What the loss of a single server's host would cost now, in words; null for a cluster, and if it is not known.
    /// </summary>
    public string? LossWithHost { get; init; }

    /// <summary>The newest usable backup set. Damaged sets do not count.</summary>
    public PgBackRestBackup? Backup { get; init; }

    /// <summary>True if no backup was found, and a repository could not be read.</summary>
    public bool IsBackupUnknown { get; init; }

    /// <summary>The time of the last restore drill of the running database that passed.</summary>
    public DateTimeOffset? RestoreProvenAt { get; init; }

    /// <summary>The time of the newest restore drill, if it failed.</summary>
    public DateTimeOffset? RestoreFailedAt { get; init; }

    /// <summary>True if no drill was found, and a node that can run one could not be read.</summary>
    public bool IsRestoreUnknown { get; init; }

    /// <summary>The scheduled jobs whose last run failed or was missed, on this machine and on the nodes.</summary>
    public IReadOnlyList<DrSchedule> FailedJobs { get => field.Listed(); init; } = [];

    /// <summary>The lock of an unfinished recovery run; null if there is none.</summary>
    public DrLock? Lock { get; init; }

    /// <summary>What could not be read, and why.</summary>
    public IReadOnlyList<string> Unread { get => field.Listed(); init; } = [];
}
