using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>
/// What is compared with the topology beside the members of Patroni and etcd. A caller reads only those that it relies
/// on, and adds them with <see cref="DeploymentState.With"/>.
/// </summary>
internal sealed record Descriptions
{
    public IReadOnlyList<NodeSettings> Hosts { get; init; } = [];

    public IReadOnlyList<NodeSettings> Archived { get; init; } = [];

    /// <summary>Some of the hosts as the same archive has them. They show what has changed since.</summary>
    public IReadOnlyList<NodeSettings> HostsInArchive { get; init; } = [];

    /// <summary>The password hashes of the primary's roles, by the role's name.</summary>
    public IReadOnlyDictionary<string, Secret> RoleHashes { get; init; } = new Dictionary<string, Secret>();

    /// <summary>The backup set that a plan restores.</summary>
    public PgBackRestBackup? Set { get; init; }

    /// <summary>The etcd snapshot that a plan restores.</summary>
    public EtcdSnapshotCheck? Snapshot { get; init; }
}
