namespace ZabbixDR;

/// <summary>A snapshot file on the management host, or a copy on a node.</summary>
[TypeData(nameof(Node), nameof(Path), nameof(CreatedAt), nameof(Status), SerializationDepth = 3)]
public sealed record EtcdSnapshotFile : IStoredBackup
{
    /// <summary>The node with the file; null for the management host.</summary>
    public string? Node { get; init; }

    /// <summary>The absolute path of the file.</summary>
    public required string Path { get; init; }

    /// <summary>
    /// The member that provided the snapshot, from the name of the file; null if that names no member of the topology.
    /// </summary>
    public string? Member { get; init; }

    /// <summary>
    /// The time of the snapshot in UTC, from the name of the file, or else the time of the file's last change.
    /// </summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The size of the file, in bytes.</summary>
    public required long Size { get; init; }

    /// <summary>
    /// The revision of the key space, from the header of the database; null on a node, and if it cannot be read.
    /// </summary>
    public long? Revision { get; init; }

    /// <summary>
    /// The result of the test of the whole file; null without -Verify. On a node, only the checksum is tested.
    /// </summary>
    public EtcdSnapshotStatus? Status { get; init; }

    /// <summary>
    /// Why the file is not <see cref="EtcdSnapshotStatus.Valid"/>, or why a file on the management host has no
    /// revision; otherwise null.
    /// </summary>
    public string? Reason { get; init; }
}
