namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>What pgBackRest keeps in one repository (src/command/expire/expire.c). Null sets no limit.</summary>
/// <param name="Full">The number of full backups.</param>
/// <param name="Days">The days to which a recovery must reach back, instead of <paramref name="Full"/>.</param>
/// <param name="Diff">The number of differential backups. Full backups count as such too.</param>
internal sealed record Retention(int? Full, int? Days, int? Diff)
{
    /// <summary>The largest value that pgBackRest accepts, and its own way to say that nothing expires.</summary>
    public const int Unlimited = 9999999;

    /// <summary>
    /// The retention in pgbackrest.conf of a repository that keeps backups. pgBackRest ignores the marks of kept sets,
    /// so it must not remove any set by itself.
    /// </summary>
    public static Retention Guard { get; } = new(Unlimited, null, Unlimited);

    /// <summary>The commands that apply a retention. Each can have its own.</summary>
    public static IReadOnlyList<string> Commands { get; } = ["expire", "backup"];

    /// <summary>Whether pgBackRest removes sets with this retention.</summary>
    public bool RemovesSets => Full < Unlimited || Days < Unlimited || Diff < Unlimited;

    /// <summary>Whether the limits of the sets are those of <see cref="Guard"/>.</summary>
    public bool IsGuard => (Full, Diff) == (Unlimited, Unlimited);

    /// <summary>The number of backups from which the WAL is kept without a gap; null for all that are kept.</summary>
    public int? Archive { get; init; }

    /// <summary>The backups that <see cref="Archive"/> counts: those of this type, and of the larger ones.</summary>
    public PgBackRestBackupType ArchiveType { get; init; } = PgBackRestBackupType.Full;

    /// <summary>Whether WAL expires earlier than the full backups that it belongs to.</summary>
    public bool ShortensWindow => Archive is { } archive
        && (ArchiveType != PgBackRestBackupType.Full || Full is not { } full || archive < full);

    /// <summary>The retention of full backups with its unit; null if there is none.</summary>
    public string? FullText => (Full, Days) switch
    {
        ({ } full, _) => Counted(full, "full backup"),
        (_, { } days) => Counted(days, "day"),
        _ => null,
    };

    /// <summary>The limits of the sets, such as "2 full backups and 14 differential backups".</summary>
    public string SetsText => string.Join(
        " and ", new[] { FullText, Diff is { } diff ? Counted(diff, "differential backup") : null }.OfType<string>());

    /// <summary>The retention of WAL with its unit; null if it has none of its own.</summary>
    public string? ArchiveText => Archive is not { } archive ? null : Counted(archive, ArchiveType switch
    {
        PgBackRestBackupType.Full => "full backup",
        PgBackRestBackupType.Diff => "full or differential backup",
        _ => "backup",
    });

    /// <summary>All limits, such as "4 full backups, with the WAL of 2 full backups".</summary>
    public string Text => (RemovesSets ? SetsText : "all backups")
        + (ShortensWindow && Archive < Unlimited ? $", with the WAL of {ArchiveText}" : "");

    public static Retention Of(RepositorySettings repository) =>
        new(repository.RetentionFull, repository.RetentionDays, repository.RetentionDiff);

    /// <summary>The retention that pgbackrest.conf must have.</summary>
    public static Retention InFileOf(RepositorySettings repository) => repository.KeepsBackups ? Guard : Of(repository);

    /// <summary>Reads the retention that a command applies: expire, or backup with its own expiry.</summary>
    public static Retention In(ConfigurationText text, string stanza, int repository, string command = "expire") =>
        Of(name => text.InEffect(stanza, command, $"repo{repository}-retention-{name}"));

    /// <summary>Reads a retention from pgBackRest's options, by the part of their names after "retention-".</summary>
    public static Retention Of(Func<string, string?> option)
    {
        int? Number(string name) =>
            int.TryParse(option(name), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

        var (full, diff) = (Number("full"), Number("diff"));
        var type = option("archive-type") switch
        {
            "diff" => PgBackRestBackupType.Diff,
            "incr" => PgBackRestBackupType.Incr,
            _ => PgBackRestBackupType.Full,
        };
        var retention = option("full-type") == "time" ? new Retention(null, full, diff) : new(full, null, diff);
        return retention with
        {
            // src/config/load.c.
            Archive = Number("archive") ?? (type == PgBackRestBackupType.Diff ? diff : null),
            ArchiveType = type,
        };
    }

    /// <summary>The same, but where only one command has a limit, that is the retention in force.</summary>
    public static Retention Installed(ConfigurationText text, string stanza, int repository, string command)
    {
        var own = In(text, stanza, repository, command);
        var other = In(text, stanza, repository, Commands.First(one => one != command));
        own = own.FullText is null ? own with { Full = other.Full, Days = other.Days } : own;
        own = own.Archive is null ? own with { Archive = other.Archive, ArchiveType = other.ArchiveType } : own;
        return own with { Diff = own.Diff ?? other.Diff };
    }

    /// <summary>The retention before a change of the files. If that ends expire-auto=n, there was none.</summary>
    public static Retention Before(
        (ConfigurationText Before, ConfigurationText After) files, string stanza, int repository, string command)
    {
        bool Expires(ConfigurationText text) => text.InEffect(stanza, "backup", "expire-auto") != "n";
        return !Expires(files.Before) && Expires(files.After)
            ? new(null, null, null)
            : Installed(files.Before, stanza, repository, command);
    }

    /// <summary>Whether it may remove a set or WAL that another retention keeps.</summary>
    public bool KeepsLessThan(Retention other) => AtLeast(other) != this;

    /// <summary>Raises each limit that may keep less than that of a floor. A floor of 0 asks for nothing.</summary>
    public Retention AtLeast(Retention floor)
    {
        var raised = Diff < (floor.Diff ?? Unlimited) ? this with { Diff = floor.Diff ?? Unlimited } : this;

        // Either of a number and a time can keep more than the other.
        raised = (Full, Days, floor) switch
        {
            (_, _, { Full: 0 }) or (null or Unlimited, null or Unlimited, _) => raised,
            ({ } full, _, { Full: { } least }) => raised with { Full = Math.Max(full, least) },
            (_, { } days, { Days: { } least }) => raised with { Days = Math.Max(days, least) },
            _ => raised with { Full = Unlimited, Days = null },
        };
        var hasEnoughWal = !raised.ShortensWindow || Archive == Unlimited
            || (floor.Archive <= Archive && floor.ArchiveType >= ArchiveType) || floor.Archive == 0
            || (floor.Full <= Archive && ArchiveType == PgBackRestBackupType.Full);
        return hasEnoughWal ? raised : raised with { Archive = null, ArchiveType = PgBackRestBackupType.Full };
    }

    /// <summary>The options that override the retention in pgbackrest.conf.</summary>
    public IEnumerable<string> Options(int repository)
    {
        var prefix = $"--repo{repository}-retention";
        var type = $"{ArchiveType}".ToLowerInvariant();
        string[] archive = Archive is null ? [] : [$"{prefix}-archive={Archive}", $"{prefix}-archive-type={type}"];
        return
        [
            $"{prefix}-full={Full ?? Days ?? Unlimited}",
            $"{prefix}-full-type={(Days is null ? "count" : "time")}",
            $"{prefix}-diff={Diff ?? Unlimited}",
            .. archive,
        ];
    }

    private static string Counted(int number, string unit) =>
        string.Create(CultureInfo.InvariantCulture, $"{number} {unit}{(number == 1 ? "" : "s")}");
}
