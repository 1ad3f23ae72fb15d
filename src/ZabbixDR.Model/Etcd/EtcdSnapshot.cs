namespace ZabbixDR;

/// <summary>A snapshot of etcd's key space in a file on the management host.</summary>
public sealed record EtcdSnapshot
{
    /// <summary>The absolute path of the file.</summary>
    public required string Path { get; init; }

    /// <summary>The name of the member that provided the snapshot.</summary>
    public required string Member { get; init; }

    /// <summary>The address of this member's endpoint.</summary>
    public required Uri Endpoint { get; init; }

    /// <summary>The id of this member, in hexadecimal as in etcdctl.</summary>
    public required string MemberId { get; init; }

    /// <summary>The id of the cluster, in hexadecimal as in etcdctl.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The revision of the key space, read from the file.</summary>
    public required long Revision { get; init; }

    /// <summary>The raft term of the member at the start of the snapshot.</summary>
    public required ulong RaftTerm { get; init; }

    /// <summary>The size of the file, in bytes.</summary>
    public required long Size { get; init; }

    /// <summary>The SHA-256 of the whole file, in hexadecimal as in sha256sum.</summary>
    public required string Sha256 { get; init; }

    /// <summary>The start of the snapshot, in UTC.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The time from the connection to the finished file.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>The copies on the nodes that the topology names, including failed ones.</summary>
    public IReadOnlyList<EtcdSnapshotCopy> Copies { get => field.Listed(); init; } = [];

    /// <summary>The version of the server, such as <c>3.5.16</c>.</summary>
    public required string EtcdVersion { get; init; }
}
