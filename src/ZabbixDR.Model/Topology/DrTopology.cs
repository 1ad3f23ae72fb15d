namespace ZabbixDR;

/// <summary>
/// A deployment as the topology file describes it. It contains what should exist, not what was observed.
/// </summary>
[TypeData(nameof(Name), nameof(Path), SerializationDepth = 3)]
public sealed record DrTopology
{
    /// <summary>The name of the deployment.</summary>
    public required string Name { get; init; }

    /// <summary>The absolute path of the file. Relative paths in the file are relative to its folder.</summary>
    public required string Path { get; init; }

    /// <summary>Settings for the login on nodes.</summary>
    public required AccessSettings Access { get; init; }

    /// <summary>The sites, in the order of the file.</summary>
    public required IReadOnlyList<DrSite> Sites { get => field.Listed(); init; }

    /// <summary>The nodes, in the order of the file.</summary>
    public required IReadOnlyList<DrTopologyNode> Nodes { get => field.Listed(); init; }

    /// <summary>PostgreSQL settings for all nodes with role postgres; null if the deployment has none.</summary>
    public PostgresSettings? Postgres { get; init; }

    /// <summary>The connection pooler on the nodes with role postgres; null if the file has none.</summary>
    public PoolerSettings? Pooler { get; init; }

    /// <summary>Patroni settings; null if the deployment has none.</summary>
    public PatroniSettings? Patroni { get; init; }

    /// <summary>etcd settings; null if the deployment has none.</summary>
    public EtcdSettings? Etcd { get; init; }

    /// <summary>pgBackRest settings; null if the deployment has none.</summary>
    public PgBackRestSettings? PgBackRest { get; init; }

    /// <summary>Zabbix settings; null if the file has none.</summary>
    public ZabbixSettings? Zabbix { get; init; }

    /// <summary>Settings for configuration archives; null if the file has none.</summary>
    public ConfigurationSettings? Configuration { get; init; }

    /// <summary>When each scheduled job runs, in the order of <see cref="DrScheduledJob"/>.</summary>
    public IReadOnlyList<JobTime> Schedule { get => field.Listed(); init; } = JobTime.Usual;

    /// <summary>Thresholds and accepted findings of the readiness checks; null if the file has none.</summary>
    public ReadinessSettings? Readiness { get; init; }

    /// <summary>Who may approve plans; null if plans need no approval.</summary>
    public ApprovalSettings? Approval { get; init; }

    /// <summary>Who receives the results of the scheduled checks; null if the file has no such section.</summary>
    public MonitoringSettings? Monitoring { get; init; }

    /// <summary>Your own commands; null if the file has none.</summary>
    public HookSettings? Hooks { get; init; }

    /// <summary>
    /// The recovery objectives for each failure, in the order of <see cref="FailureScenario"/>; empty if the file has
    /// none.
    /// </summary>
    public IReadOnlyList<RecoveryObjective> Objectives { get => field.Listed(); init; } = [];

    /// <summary>The nodes with a role, in the order of the file.</summary>
    public IEnumerable<DrTopologyNode> NodesWith(NodeRole role) => Nodes.Where(node => node.Roles.Contains(role));
}
