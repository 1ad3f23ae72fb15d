using System.Globalization;

namespace ZabbixDR;

/// <summary>The point at which a recovery stops.</summary>
/// <param name="Kind">The kind of target.</param>
/// <param name="Value">
/// The time (in UTC, with its offset), LSN, transaction or name, in PostgreSQL's format; null if the kind needs no
/// value.
/// </param>
/// <param name="IsExclusive">
/// True if the recovery stops just before the target. Only for a time, an LSN and a transaction.
/// </param>
public sealed record RecoveryTarget(RecoveryTargetKind Kind, string? Value, bool IsExclusive)
{
    /// <summary>
    /// The maximum length of the name of a restore point: PostgreSQL's MAXFNAMELEN without the string terminator.
    /// </summary>
    public const int LongestName = 63;

    private const string TimeFormat = "yyyy-MM-dd HH:mm:ss.ffffff";

    /// <summary>The time; null for other kinds.</summary>
    public DateTimeOffset? AsTime => Kind == RecoveryTargetKind.Time
        ? DateTimeOffset.ParseExact(
            Value!, $"{TimeFormat}zz", CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal)
        : null;

    /// <summary>The LSN; null for other kinds.</summary>
    public PgLsn? AsLsn => Kind == RecoveryTargetKind.Lsn ? PgLsn.Parse(Value!) : null;

    /// <summary>A target at a time.</summary>
    public static RecoveryTarget To(DateTimeOffset time, bool exclusive)
    {
        var value = time.UtcDateTime.ToString($"{TimeFormat}+00", CultureInfo.InvariantCulture);
        return new RecoveryTarget(RecoveryTargetKind.Time, value, exclusive);
    }

    /// <summary>A target at an LSN.</summary>
    public static RecoveryTarget To(PgLsn lsn, bool exclusive) =>
        new(RecoveryTargetKind.Lsn, lsn.ToString(), exclusive);

    /// <summary>A target at the commit of a transaction.</summary>
    public static RecoveryTarget ToTransaction(uint transaction, bool exclusive) =>
        new(RecoveryTargetKind.Xid, transaction.ToString(CultureInfo.InvariantCulture), exclusive);

    /// <summary>The target at the end of the archived WAL.</summary>
    public static RecoveryTarget Latest { get; } = new(RecoveryTargetKind.Latest, null, IsExclusive: false);

    /// <summary>A target at a restore point.</summary>
    public static RecoveryTarget ToName(string name) => new(RecoveryTargetKind.Name, name, IsExclusive: false);

    /// <summary>A human-readable description.</summary>
    public override string ToString() => Kind switch
    {
        RecoveryTargetKind.Immediate => "the end of the backup",
        RecoveryTargetKind.Latest => "the end of the archived WAL",
        RecoveryTargetKind.Time => $"{Before}{Value}",
        RecoveryTargetKind.Lsn => $"{Before}position {Value}",
        RecoveryTargetKind.Xid => $"{Before}transaction {Value}",
        _ => $"restore point {Value}",
    };

    private string Before => IsExclusive ? "just before " : "";
}
