namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>
/// The settings of a node's pgbackrest.conf for its stanzas and one repository. Where stanzas differ, those of
/// one stanza count. Only the options listed here are read. The passphrase and keys are never kept, only whether
/// they are set.
/// </summary>
public sealed record PgBackRestFile
{
    private const string DefaultPath = "/var/lib/pgbackrest";

    /// <summary>The stanzas in the file.</summary>
    public IReadOnlyList<string> Stanzas { get; init; } = [];

    /// <summary>The repository host (repo-host); null if the node accesses the repository directly.</summary>
    public string? RepositoryHost { get; init; }

    /// <summary>The user on the repository host; null for the default.</summary>
    public string? RepositoryHostUser { get; init; }

    /// <summary>The numbers of all repositories, in order.</summary>
    public IReadOnlyList<int> Repositories { get; init; } = [];

    /// <summary>The port of the S3 endpoint; null for the default.</summary>
    public int? StoragePort { get; init; }

    /// <summary>The CA file for the S3 endpoint; null for the system's.</summary>
    public string? StorageCaFile { get; init; }

    /// <summary>Whether the certificate of the S3 endpoint is verified.</summary>
    public bool VerifiesTls { get; init; } = true;

    /// <summary>Whether a backup fails without a standby (backup-standby=y).</summary>
    public bool BacksUpFromStandby { get; init; }

    /// <summary>The repository's type. Default: posix.</summary>
    public string RepositoryType { get; init; } = "posix";

    public string RepositoryPath { get; init; } = DefaultPath;

    /// <summary>The retention that expire applies.</summary>
    internal Retention Retention { get; init; } = new(null, null, null);

    /// <summary>The retention that backup applies afterwards. A section of either command can set another.</summary>
    internal Retention RetentionOfBackup { get; init; } = new(null, null, null);

    /// <summary>Whether the repository is encrypted.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>The S3 endpoint.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The S3 bucket.</summary>
    public string? Bucket { get; init; }

    /// <summary>The S3 region.</summary>
    public string? Region { get; init; }

    /// <summary>The S3 key type.</summary>
    public string? KeyType { get; init; }

    /// <summary>The role for the S3 key type auto.</summary>
    public string? Role { get; init; }

    /// <summary>The S3 URI style.</summary>
    public string? UriStyle { get; init; }

    /// <summary>
    /// The amount of WAL in bytes that may wait to be pushed before it is dropped (archive-push-queue-max); null if not
    /// set.
    /// </summary>
    public long? ArchivePushQueueMax { get; init; }

    /// <summary>Whether a backup removes sets beyond retention (expire-auto). Default: yes.</summary>
    public bool ExpiresAfterBackup { get; init; } = true;

    /// <summary>The lowest repository number. A backup goes to this repository if none is named.</summary>
    public int FirstRepository { get; init; } = 1;

    /// <summary>The paths of the repositories that are directories of the node, by repository number.</summary>
    public IReadOnlyDictionary<int, string> LocalRepositories { get; init; } = new Dictionary<int, string>();

    /// <summary>The data directory of each stanza.</summary>
    public IReadOnlyDictionary<string, string> DataDirectories { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// Reads the file's text, which is in pgBackRest's INI format. Options in section global apply to all stanzas.
    /// </summary>
    /// <param name="stanza">The stanza whose options count; null for the first one.</param>
    /// <param name="repository">The number of the repository to describe.</param>
    public static PgBackRestFile Parse(string text, string? stanza = null, int repository = 1)
    {
        var options = ConfigurationText.Parse(SafeText.Of(text));
        var stanzas = options.Stanzas;
        stanza ??= stanzas.Count > 0 ? stanzas[0] : "";
        string? OfCommand(string command, string name) => options.InEffect(stanza, command, name);
        string? Of(string name) => OfCommand("backup", name);
        string? OfRepository(string name) => Of($"repo{repository}-{name}");

        var numbers = options.Options.Where(option => option.Section.Split(':')[0] is var scope
                && (scope == stanza || scope == ConfigurationText.Global))
            .Select(option => NumberOf(option.Name)).OfType<int>().Distinct().DefaultIfEmpty(1).ToList();
        bool IsLocal(int number) =>
            Of($"repo{number}-type") is null or "posix" or "cifs" && Of($"repo{number}-host") is null;
        return new PgBackRestFile
        {
            Stanzas = stanzas,
            RepositoryHost = OfRepository("host"),
            RepositoryHostUser = OfRepository("host-user"),
            Repositories = [.. numbers.Order()],
            StoragePort = Number(OfRepository("storage-port")),
            StorageCaFile = OfRepository("storage-ca-file"),
            VerifiesTls = OfRepository("storage-verify-tls") != "n",
            BacksUpFromStandby = OfCommand("backup", "backup-standby") == "y",
            RepositoryType = OfRepository("type") ?? "posix",
            RepositoryPath = OfRepository("path") ?? DefaultPath,
            Retention = Retention.In(options, stanza, repository),
            RetentionOfBackup = Retention.In(options, stanza, repository, "backup"),
            IsEncrypted = OfRepository("cipher-type") is not (null or "none"),
            Endpoint = OfRepository("s3-endpoint"),
            Bucket = OfRepository("s3-bucket"),
            Region = OfRepository("s3-region"),
            KeyType = OfRepository("s3-key-type"),
            Role = OfRepository("s3-role"),
            UriStyle = OfRepository("s3-uri-style"),
            ArchivePushQueueMax = Size(OfCommand("archive-push", "archive-push-queue-max")),
            ExpiresAfterBackup = OfCommand("backup", "expire-auto") != "n",
            FirstRepository = numbers.Min(),
            LocalRepositories = numbers.Where(IsLocal)
                .ToDictionary(number => number, number => Of($"repo{number}-path") ?? DefaultPath),
            DataDirectories = stanzas.Select(name => (Name: name, Path: options.Find(name, "pg1-path")))
                .Where(one => one.Path is not null)
                .ToDictionary(one => one.Name, one => one.Path!, StringComparer.Ordinal),
        };
    }

    private static int? NumberOf(string name)
    {
        var dash = name.IndexOf('-', StringComparison.Ordinal);
        return dash > 4 && name.StartsWith("repo", StringComparison.Ordinal) ? Number(name[4..dash]) : null;
    }

    /// <summary>Whether an option's value must not be shown: passphrases, keys and tokens of any storage.</summary>
    internal static bool IsSecret(string name) =>
        name.Contains("pass", StringComparison.Ordinal)
        || name.Contains("secret", StringComparison.Ordinal)
        || name.Contains("token", StringComparison.Ordinal)
        || name.EndsWith("-azure-account", StringComparison.Ordinal)
        || name.EndsWith("-key", StringComparison.Ordinal);

    // "4GiB", "1024MB", "1t": only the first letter of the unit counts, and all units are powers of 1024 (pgBackRest's
    // reference, size).
    private static long? Size(string? text)
    {
        var digits = text?.TakeWhile(char.IsAsciiDigit).Count() ?? 0;
        if (text is null
            || !long.TryParse(text[..digits], NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return null;
        }

        var unit = digits < text.Length ? char.ToLowerInvariant(text[digits]) : 'b';
        return number << (10 * Math.Max(0, "bkmgtp".IndexOf(unit)));
    }

    private static int? Number(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
