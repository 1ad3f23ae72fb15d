namespace ZabbixDR;

/// <summary>pgBackRest settings for the nodes with role postgres or repository.</summary>
public sealed record PgBackRestSettings
{
    /// <summary>The default of pgBackRest's <c>repo-host-user</c>.</summary>
    public const string DefaultHostUser = "pgbackrest";

    /// <summary>The name of the stanza.</summary>
    public required string Stanza { get; init; }

    /// <summary>
    /// The path of pgBackRest's configuration file on the nodes; null for the default of the operating system.
    /// </summary>
    public string? ConfigFile { get; init; }

    /// <summary>The repository, or the first one of several.</summary>
    public required RepositorySettings Repository { get; init; }

    /// <summary>The other repositories, in the order of their numbers.</summary>
    public IReadOnlyList<RepositorySettings> OtherRepositories { get => field.Listed(); init; } = [];

    /// <summary>
    /// All repositories, in the order of their numbers. Each one includes the settings that apply to all of them.
    /// </summary>
    public IEnumerable<RepositorySettings> Repositories =>
        OtherRepositories.Prepend(Repository).Select(WithDefaults).ToList().Listed();

    private RepositorySettings WithDefaults(RepositorySettings one) => one with
    {
        RetentionFull = one.RetentionDays is null ? one.RetentionFull ?? RetentionFull : one.RetentionFull,
        RetentionDays = one.RetentionFull is null ? one.RetentionDays ?? RetentionDays : one.RetentionDays,
        RetentionDiff = one.RetentionDiff ?? RetentionDiff,
        RetentionWeekly = one.RetentionKeep is false ? null : one.RetentionWeekly ?? RetentionWeekly,
        RetentionMonthly = one.RetentionKeep is false ? null : one.RetentionMonthly ?? RetentionMonthly,
        RetentionYearly = one.RetentionKeep is false ? null : one.RetentionYearly ?? RetentionYearly,
        RetentionKeep = one.RetentionKeep ?? (RetentionKeep is true ? true : null),
        CipherPass = one.CipherPass ?? CipherPass,
        AllowUnencrypted = one.AllowUnencrypted ?? AllowUnencrypted,
    };

    /// <summary>
    /// The user that runs pgBackRest on a repository host. The default is that of <c>repo-host-user</c>.
    /// </summary>
    public string HostUser { get; init; } = DefaultHostUser;

    /// <summary>Other options of pgbackrest.conf.</summary>
    public PgBackRestOptions Options { get; init; } = new();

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

    /// <summary>Where the passphrase of the repository is stored; null if the repository is not encrypted.</summary>
    public SecretReference? CipherPass { get; init; }

    /// <summary>True if the user has chosen to do without <see cref="CipherPass"/>.</summary>
    public bool? AllowUnencrypted { get; init; }
}
