namespace ZabbixDR;

/// <summary>A member of the etcd cluster as the cluster lists it, with its node in the topology.</summary>
[TypeData(nameof(Id), nameof(Name), nameof(Node), nameof(Site), nameof(IsLearner))]
public sealed record EtcdMember
{
    /// <summary>The id, in hexadecimal as in etcdctl.</summary>
    public required string Id { get; init; }

    /// <summary>The name in etcd; null if the member was added and has never started.</summary>
    public string? Name { get; init; }

    /// <summary>The node in the topology with this name, or else with this address; null if there is none.</summary>
    public string? Node { get; init; }

    /// <summary>The site of this node; null if there is none.</summary>
    public string? Site { get; init; }

    /// <summary>
    /// True if the member is a learner: it receives data, but neither votes nor serves clients. It can be promoted when
    /// it has caught up.
    /// </summary>
    public required bool IsLearner { get; init; }

    /// <summary>
    /// False if the member was added and has never started. Test-EtcdEndpoint shows whether it is running now.
    /// </summary>
    public required bool IsStarted { get; init; }

    /// <summary>The URLs at which the other members reach this one.</summary>
    public required IReadOnlyList<Uri> PeerUrls { get => field.Listed(); init; }

    /// <summary>The URLs for clients that the member announces; empty if it has never started.</summary>
    public required IReadOnlyList<Uri> ClientUrls { get => field.Listed(); init; }

    /// <summary>How the topology and the cluster differ about this member; null if they agree.</summary>
    public string? Mismatch { get; init; }

    /// <summary>
    /// The value of ETCD_INITIAL_CLUSTER for a member that joins now: the name and peer URLs of every member. Null if a
    /// member has no name in etcd or in the topology.
    /// </summary>
    public string? InitialCluster { get; init; }

    /// <summary>The member that returned the list, by its name in the topology.</summary>
    public required string AnsweredBy { get; init; }
}
