namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>Backup sets and the WAL that follows them without a gap, on one path through the timelines.</summary>
/// <param name="Way">The path.</param>
/// <param name="Backups">The sets, ordered by their end.</param>
/// <param name="Last">The last segment before the gap or the end of the archive.</param>
/// <param name="Hole">
/// The first missing segment, if the archive has later ones of the path; null if the archive ends.
/// </param>
internal sealed record RecoverySpan(
    TimelinePath Way, IReadOnlyList<PgBackRestBackup> Backups, WalSegment Last, WalSegment? Hole)
{
    /// <summary>The first segment that a set within the retention needs; null if there is no such set.</summary>
    public WalSegment? RetainedFrom { get; init; }

    /// <summary>
    /// Whether the retention has passed all sets, so that the WAL after them is meant to be gone. A recovery from such
    /// a set begins a later timeline, whose WAL stays until the retention has passed it too. After a major
    /// upgrade, that happens without a later set of the same database.
    /// </summary>
    public bool IsPastRetention => Backups.All(backup => backup.IsPastRetention)
        && (Last.Timeline == Backups[^1].Timeline || (RetainedFrom is { } first
            ? Hole?.CompareTo(first) < 0
            : Hole is not null && Backups[^1].IsOfEarlierDatabase));

    /// <summary>
    /// The first time at which a set had certainly ended. pgBackRest records whole seconds, rounded down (backupTime in
    /// src/command/backup/backup.c).
    /// </summary>
    public static DateTimeOffset SurelyStopped(PgBackRestBackup backup) => backup.StoppedAt.AddSeconds(1);
}
