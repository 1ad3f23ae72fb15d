namespace ZabbixDR;

/// <summary>The current state of an etcd member. Unknown values are null.</summary>
[TypeData(nameof(Name), nameof(Site), nameof(State), nameof(Reason), SerializationDepth = 3)]
public sealed record EtcdEndpoint
{
    /// <summary>The name of the member in the topology.</summary>
    public required string Name { get; init; }

    /// <summary>The site of the member in the topology.</summary>
    public required string Site { get; init; }

    /// <summary>The address of the endpoint.</summary>
    public required Uri Endpoint { get; init; }

    /// <summary>Whether the member is healthy.</summary>
    public required EtcdEndpointState State { get; init; }

    /// <summary>Why the member is not <see cref="EtcdEndpointState.Healthy"/>, and what to do; null if it is.</summary>
    public string? Reason { get; init; }

    /// <summary>The id of the member, in hexadecimal as in etcdctl.</summary>
    public string? MemberId { get; init; }

    /// <summary>The id of the cluster, in hexadecimal as in etcdctl.</summary>
    public string? ClusterId { get; init; }

    /// <summary>
    /// True if the member has a leader. A member that loses its majority drops its leader within an election timeout.
    /// </summary>
    public bool? HasLeader { get; init; }

    /// <summary>True if the member is the leader.</summary>
    public bool? IsLeader { get; init; }

    /// <summary>True if the member is a learner: it receives data, but neither votes nor serves clients.</summary>
    public bool? IsLearner { get; init; }

    /// <summary>The version of the server, such as <c>3.5.16</c>.</summary>
    public string? Version { get; init; }

    /// <summary>The size of the database file, in bytes.</summary>
    public long? DbSize { get; init; }

    /// <summary>
    /// The part of the database file that contains data, in bytes. Defragmentation releases the rest.
    /// </summary>
    public long? DbSizeInUse { get; init; }

    /// <summary>
    /// The maximum size of the database, in bytes. Above it, etcd accepts no writes. Null if the member's /metrics do
    /// not contain it.
    /// </summary>
    public long? Quota { get; init; }

    /// <summary>The index of the last raft entry that the member has.</summary>
    public ulong? RaftIndex { get; init; }

    /// <summary>
    /// The index of the last raft entry that is applied to the data. If it is far below <see cref="RaftIndex"/>, the
    /// member lags.
    /// </summary>
    public ulong? RaftAppliedIndex { get; init; }

    /// <summary>The raft term.</summary>
    public ulong? RaftTerm { get; init; }

    /// <summary>The revision of the key space.</summary>
    public long? Revision { get; init; }

    /// <summary>The alarms of the member.</summary>
    public IReadOnlyList<EtcdAlarm> Alarms { get => field.Listed(); init; } = [];

    /// <summary>The duration of the linearizable read; null if there was no answer.</summary>
    public TimeSpan? Latency { get; init; }

    /// <summary>
    /// The expiry time of the server certificate, in UTC, even if it is in the past; null without TLS.
    /// </summary>
    public DateTimeOffset? CertificateExpiresAt { get; init; }

    /// <summary>The duration of the test.</summary>
    public required TimeSpan Elapsed { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{Name} ({State})";
}
