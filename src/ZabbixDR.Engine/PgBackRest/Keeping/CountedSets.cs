using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.PgBackRest.Keeping;

/// <summary>
/// The sets that take a place in the retention. pgBackRest counts every set, so its limits are raised by the others.
/// Those then expire together with the older sets. The scheduled jobs have the same rules in counted-sets.awk.
/// </summary>
internal static class CountedSets
{
    /// <summary>
    /// The backup that a recovery takes must not push out those from before the incident. Nor may a set from which the
    /// server in service cannot be recovered.
    /// </summary>
    public static bool Counts(PgBackRestBackup set) =>
        !set.IsOutsideHistory && !set.Annotations.ContainsKey(BackupRequest.RunAnnotation);

    /// <summary>The limits with which pgBackRest keeps what a retention asks for.</summary>
    /// <param name="sets">The sets of one repository, oldest first.</param>
    /// <param name="now">The time from which days are counted.</param>
    public static Retention Raise(Retention retention, IReadOnlyList<PgBackRestBackup> sets, DateTimeOffset now)
    {
        var fulls = Of(sets, PgBackRestBackupType.Full);
        var older = retention.Days is { } days ? BeforeDays(fulls, days, now) : Before(fulls, retention.Full);
        return new(Raised(fulls, older), null, RaisedOf(PgBackRestBackupType.Diff, retention.Diff))
        {
            Archive = retention.Archive is null ? null : RaisedOf(retention.ArchiveType, retention.Archive),
            ArchiveType = retention.ArchiveType,
        };

        int RaisedOf(PgBackRestBackupType type, int? places) => Raised(Of(sets, type), Before(Of(sets, type), places));

        static int Raised(List<PgBackRestBackup> all, int? older) => all.Count - older ?? Retention.Unlimited;
    }

    /// <summary>The full backups that a retention has passed, after some more that are yet to be taken.</summary>
    public static IEnumerable<PgBackRestBackup> ExpiredFulls(
        IEnumerable<PgBackRestBackup> sets, Retention retention, DateTimeOffset now, int coming = 0)
    {
        var fulls = Of(sets, PgBackRestBackupType.Full);
        return retention.Days is { } days
            ? fulls.Take(BeforeDays(fulls, days, now) ?? 0)
            : Beyond(fulls, retention.Full - coming);
    }

    /// <summary>The sets before the oldest one that has one of these places; none for null.</summary>
    public static IEnumerable<PgBackRestBackup> Beyond(IReadOnlyList<PgBackRestBackup> sets, int? places) =>
        places <= 0 ? sets : sets.Take(Before(sets, places) ?? 0);

    /// <summary>The sets of a type, and of the larger ones.</summary>
    public static List<PgBackRestBackup> Of(IEnumerable<PgBackRestBackup> sets, PgBackRestBackupType type) =>
    [
        .. sets.Where(set =>
            set.Type == type || set.Type == PgBackRestBackupType.Full || type == PgBackRestBackupType.Incr),
    ];

    // Null if the places are not all taken.
    private static int? Before(IEnumerable<PgBackRestBackup> sets, int? places) => places is { } count
        ? sets.Select((set, index) => Counts(set) ? index : default(int?)).Where(index => index is not null)
            .ElementAtOrDefault(^count)
        : null;

    // The newest full backup that is older than the period stays: a recovery to its beginning needs it.
    private static int? BeforeDays(List<PgBackRestBackup> fulls, int days, DateTimeOffset now) =>
        fulls.FindLastIndex(set => Counts(set) && (now - set.StoppedAt).TotalDays > days) is >= 0 and var index
            ? index
            : null;
}
