using System.Text.Json.Serialization;

namespace ZabbixDR;

/// <summary>Settings of a pgBackRest repository. The type decides which of them are set.</summary>
public sealed record RepositorySettings
{
    /// <summary>The key type that needs a key and its secret. It is also the default.</summary>
    public const string SharedKeys = "shared";

    /// <summary>The <see cref="Site"/> of storage that is located at none of the deployment's sites.</summary>
    public const string External = "external";

    /// <summary>The values of pgBackRest's <c>repo-s3-key-type</c>.</summary>
    public static IReadOnlyList<string> KeyTypes { get; } = [SharedKeys, "auto", "web-id", "pod-id", "process"];

    /// <summary>The values of pgBackRest's <c>repo-s3-uri-style</c>.</summary>
    public static IReadOnlyList<string> UriStyles { get; } = ["host", "path"];

    /// <summary>The number of the repository, as in pgBackRest's <c>repo1-path</c>.</summary>
    public int Number { get; init; } = 1;

    /// <summary>
    /// The repository host: a node with role repository that runs pgBackRest for this repository. Null if the
    /// PostgreSQL nodes access the repository directly.
    /// </summary>
    public string? Host { get; init; }

    /// <summary>The site at which the storage is located, or <see cref="External"/>; null if it is not given.</summary>
    public string? Site { get; init; }

    /// <summary>The type of the storage.</summary>
    public required RepositoryType Type { get; init; }

    /// <summary>
    /// The path of the repository: on its host, on the PostgreSQL nodes if it has no host, or in the remote storage.
    /// </summary>
    public required string Path { get; init; }

    /// <summary>The NFS server.</summary>
    public string? Server { get; init; }

    /// <summary>The path that the NFS server exports.</summary>
    public string? Export { get; init; }

    /// <summary>
    /// The directory on the nodes that must be a mount point: <see cref="Path"/> or a parent of it. Null if nothing is
    /// mounted.
    /// </summary>
    public string? Mount { get; init; }

    /// <summary>
    /// The device to mount at <see cref="Mount"/>, as in the first field of fstab; null if you mount it yourself, and
    /// for NFS.
    /// </summary>
    public string? Device { get; init; }

    /// <summary>The mount options, as in the fourth field of fstab; null for the default.</summary>
    public string? MountOptions { get; init; }

    /// <summary>The required type of the file system at <see cref="Mount"/>; null for any type.</summary>
    public string? FileSystem { get; init; }

    /// <summary>The S3 endpoint. It may have a port, and http:// for a store without TLS.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The S3 bucket.</summary>
    public string? Bucket { get; init; }

    /// <summary>The S3 region.</summary>
    public string? Region { get; init; }

    /// <summary>Where the S3 access key is stored; null for a key type without keys.</summary>
    public SecretReference? Key { get; init; }

    /// <summary>Where the S3 secret key is stored; null for a key type without keys.</summary>
    public SecretReference? KeySecret { get; init; }

    /// <summary>pgBackRest's <c>repo-s3-key-type</c>: shared, auto, web-id, pod-id or process.</summary>
    public string? KeyType { get; init; }

    /// <summary>pgBackRest's <c>repo-s3-uri-style</c>: host or path.</summary>
    public string? UriStyle { get; init; }

    /// <summary>pgBackRest's <c>repo-s3-role</c> for key type auto; null for the role of the instance.</summary>
    public string? Role { get; init; }

    /// <summary>The port of the S3 endpoint; null for the one in the endpoint, or that of its scheme.</summary>
    public int? StoragePort { get; init; }

    /// <summary>
    /// The file on the nodes with the CA certificates for the S3 endpoint; null for those of the operating system.
    /// </summary>
    public string? CaFile { get; init; }

    /// <summary>True to verify the certificate of the S3 endpoint; null means true.</summary>
    public bool? VerifyTls { get; init; }

    /// <summary>
    /// True to combine small files (pgBackRest's <c>repo-bundle</c>); null means true for S3, Azure, GCS and SFTP.
    /// </summary>
    public bool? Bundle { get; init; }

    /// <summary>
    /// True to save only the changed parts of a file (pgBackRest's <c>repo-block</c>, version 2.46 and later); null for
    /// pgBackRest's default.
    /// </summary>
    public bool? Block { get; init; }

    /// <summary>The number of full backups to keep; null for the value in pgbackrest.conf.</summary>
    public int? RetentionFull { get; init; }

    /// <summary>
    /// The number of days back to which recovery must be possible, instead of <see cref="RetentionFull"/>.
    /// </summary>
    public int? RetentionDays { get; init; }

    /// <summary>The number of differential backups to keep; null for the value in pgbackrest.conf.</summary>
    public int? RetentionDiff { get; init; }

    /// <summary>The number of weeks whose first full backup is kept; null or 0 for none.</summary>
    public int? RetentionWeekly { get; init; }

    /// <summary>The number of months whose first full backup is kept; null or 0 for none.</summary>
    public int? RetentionMonthly { get; init; }

    /// <summary>The number of years whose first full backup is kept; null or 0 for none.</summary>
    public int? RetentionYearly { get; init; }

    /// <summary>
    /// True to allow protected backups. Weekly, monthly or yearly retention allows them too. False turns all four off.
    /// </summary>
    public bool? RetentionKeep { get; init; }

    /// <summary>
    /// Whether backups can be kept beyond the retention. ZabbixDR then applies the retention instead of pgBackRest.
    /// </summary>
    [JsonIgnore]
    public bool KeepsBackups => RetentionKeep ?? (RetentionWeekly > 0 || RetentionMonthly > 0 || RetentionYearly > 0);

    /// <summary>Where the passphrase is stored; null if the repository is not encrypted.</summary>
    public SecretReference? CipherPass { get; init; }

    /// <summary>True if the user has chosen to do without <see cref="CipherPass"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? AllowUnencrypted { get; init; }
}
