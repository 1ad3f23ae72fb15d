namespace ZabbixDR;

/// <summary>The result of a test of a snapshot file.</summary>
[TypeData(nameof(Path), nameof(Status), nameof(Reason), nameof(Revision))]
public sealed record EtcdSnapshotCheck
{
    /// <summary>The node that has the file; null for the management host.</summary>
    public string? Node { get; init; }

    /// <summary>The absolute path of the file.</summary>
    public required string Path { get; init; }

    /// <summary>The result.</summary>
    public required EtcdSnapshotStatus Status { get; init; }

    /// <summary>Why the file is not <see cref="EtcdSnapshotStatus.Valid"/>, and what to do; null if it is.</summary>
    public string? Reason { get; init; }

    /// <summary>The size of the file, in bytes.</summary>
    public required long Size { get; init; }

    /// <summary>The size of the database without the checksum, in bytes; null if the file is not a database.</summary>
    public long? DatabaseSize { get; init; }

    /// <summary>The revision of the key space; null if the file is damaged.</summary>
    public long? Revision { get; init; }

    /// <summary>
    /// The hash of all keys and values, as in <c>etcdutl snapshot status</c>; null if the file is damaged.
    /// </summary>
    public uint? Hash { get; init; }

    /// <summary>
    /// The number of keys; null if the file is damaged. <c>etcdutl snapshot status</c> shows it as TOTAL KEYS since
    /// etcd 3.6. Before, TOTAL KEYS was <see cref="TotalEntries"/>.
    /// </summary>
    public long? TotalKeys { get; init; }

    /// <summary>
    /// The number of entries in the file, with older revisions of keys and with etcd's own data; null if the file is
    /// damaged. etcdctl and etcdutl up to etcd 3.5 show it as TOTAL KEYS.
    /// </summary>
    public long? TotalEntries { get; init; }

    /// <summary>The version of the storage format; null before etcd 3.6.</summary>
    public string? StorageVersion { get; init; }

    /// <summary>The version of the cluster; null if the file does not contain it.</summary>
    public string? ClusterVersion { get; init; }

    /// <summary>True if authentication is on in the snapshot; null if the file is damaged.</summary>
    public bool? AuthEnabled { get; init; }

    /// <summary>
    /// The number of the last change to users, roles and passwords; null if the file does not contain it.
    /// </summary>
    public long? AuthRevision { get; init; }

    /// <summary>The users in the snapshot.</summary>
    public IReadOnlyList<string> Users { get => field.Listed(); init; } = [];

    /// <summary>The permissions of users and roles, one in each line.</summary>
    public IReadOnlyList<string> Grants { get => field.Listed(); init; } = [];

    /// <summary>The folders of the keys: each key up to its last slash.</summary>
    public IReadOnlyList<string> Folders { get => field.Listed(); init; } = [];

    /// <summary>The members of the cluster; an empty string for one that had not started.</summary>
    public IReadOnlyList<string> Members { get => field.Listed(); init; } = [];

    /// <summary>What Patroni stored, one entry for each scope.</summary>
    public IReadOnlyList<EtcdSnapshotPatroni> Patroni { get => field.Listed(); init; } = [];

    /// <summary>
    /// The SHA-256 of the database according to the last 32 bytes of the file, in hexadecimal; null if the file has no
    /// checksum.
    /// </summary>
    public string? ExpectedSha256 { get; init; }

    /// <summary>The computed SHA-256 of the database, in hexadecimal; null if the file is not a database.</summary>
    public string? ActualSha256 { get; init; }

    /// <summary>The duration of the test.</summary>
    public required TimeSpan Elapsed { get; init; }
}
