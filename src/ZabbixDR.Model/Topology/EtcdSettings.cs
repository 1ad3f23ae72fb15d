namespace ZabbixDR;

/// <summary>etcd settings for the nodes with role etcd.</summary>
public sealed record EtcdSettings
{
    /// <summary>The port for clients.</summary>
    public int ClientPort { get; init; } = 2379;

    /// <summary>The port of listen-client-http-urls; null if the port for clients serves HTTP too.</summary>
    public int? HttpPort { get; init; }

    /// <summary>The systemd unit of etcd; null for the default of the operating system.</summary>
    public string? Unit { get; init; }

    /// <summary>
    /// The absolute path of the data directory on the node; null for the default of the operating system.
    /// </summary>
    public string? DataDirectory { get; init; }

    /// <summary>The route to the members.</summary>
    public AccessRoute Via { get; init; }

    /// <summary>The file of the CA certificate. Without it, connections use no TLS.</summary>
    public string? CaFile { get; init; }

    /// <summary>The file of the client certificate.</summary>
    public string? CertFile { get; init; }

    /// <summary>The file with the key of the client certificate.</summary>
    public string? KeyFile { get; init; }

    /// <summary>The etcd user; null if authentication is off, or if the CN of the certificate is the user.</summary>
    public string? User { get; init; }

    /// <summary>Where the password of this user is stored.</summary>
    public SecretReference? Password { get; init; }

    /// <summary>The directory for snapshots on the management host.</summary>
    public string? SnapshotDirectory { get; init; }

    /// <summary>
    /// The nodes to which each snapshot is copied. A snapshot on one host is lost with that host.
    /// </summary>
    public IReadOnlyList<string> SnapshotCopies { get => field.Listed(); init; } = [];

    /// <summary>The absolute path of the directory for copies on these nodes.</summary>
    public string SnapshotNodeDirectory { get; init; } = "/var/lib/etcd/backup";

    /// <summary>
    /// The maximum age of a snapshot, in days. Save-EtcdSnapshot removes older ones. Null to keep all.
    /// </summary>
    public int? SnapshotKeepDays { get; init; }
}
