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
    /// <summary>
    /// Whether the retention has passed all sets, so that the WAL after them is meant to be gone. That does not hold
    /// for a later timeline: a recovery from such a set has begun it.
    /// </summary>
    public bool IsPastRetention =>
        Backups.All(backup => backup.IsPastRetention) && Last.Timeline == Backups[^1].Timeline;

    /// <summary>
    /// The first time at which a set had certainly ended. pgBackRest records whole seconds, rounded down (backupTime in
    /// src/command/backup/backup.c).
    /// </summary>
    public static DateTimeOffset SurelyStopped(PgBackRestBackup backup) => backup.StoppedAt.AddSeconds(1);
}
