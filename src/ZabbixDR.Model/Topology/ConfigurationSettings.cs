namespace ZabbixDR;

/// <summary>Settings for the archives of configuration files.</summary>
/// <param name="Directory">The absolute path of their directory on the management host.</param>
/// <param name="KeepDays">
/// The maximum age of an archive, in days. Backup-DrConfiguration removes older ones. Null to keep all.
/// </param>
public sealed record ConfigurationSettings(string Directory, int? KeepDays)
{
    /// <summary>The directory for copies on nodes where the file names no other.</summary>
    public const string DefaultNodeDirectory = "/var/backups/zabbix-config";

    /// <summary>
    /// The key that encrypts the archives and verifies that they are unchanged; null for archives without protection.
    /// </summary>
    public SecretReference? Key { get; init; }

    /// <summary>Whether the user has chosen to do without <see cref="Key"/>.</summary>
    public bool AllowUnencrypted { get; init; }

    /// <summary>The nodes to which Backup-DrConfiguration copies each archive.</summary>
    public IReadOnlyList<string> Copies { get => field.Listed(); init; } = [];

    /// <summary>The directory for the copies on these nodes.</summary>
    public string NodeDirectory { get; init; } = DefaultNodeDirectory;

    /// <summary>
    /// Further paths to back up: <c>/path</c> on every node, <c>NODE:/path</c> or <c>ROLE:/path</c>.
    /// <c>localhost:/path</c> is on the management host. The last part of a path may contain wildcards.
    /// </summary>
    public IReadOnlyList<string> Include { get => field.Listed(); init; } = [];

    /// <summary>Paths to leave out, with everything below them, in the same form.</summary>
    public IReadOnlyList<string> Exclude { get => field.Listed(); init; } = [];

    /// <summary>
    /// Whether archives, etcd snapshots and the topology with its files are also copied into each pgBackRest
    /// repository, encrypted with <see cref="Key"/>.
    /// </summary>
    public bool InRepository { get; init; }

    /// <summary>
    /// Whether an archive also has the files that the administrator has added to each host, or changed there. These
    /// include secrets, so it needs <see cref="Key"/>. With a key, it is on unless the file turns it off.
    /// </summary>
    public bool HostFiles { get; init; }
}
