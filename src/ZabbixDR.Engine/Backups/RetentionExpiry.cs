using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Keeping;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// What the retention removes next. The sets that build on a set go with it (src/command/expire/expire.c). A kept set
/// stays, and loses only the WAL after it.
/// </summary>
/// <param name="Sets">The sets that will be removed, of the sets in question.</param>
/// <param name="When">When they or their WAL will be removed; null where nothing will.</param>
/// <param name="FirstLeft">
/// The oldest set that stays with its WAL, of the sets in question; null where nothing is removed or none stays.
/// </param>
internal sealed record RetentionExpiry(IReadOnlyList<string> Sets, string? When, PgBackRestBackup? FirstLeft)
{
    /// <summary>Whether the sets are beyond the retention already, so that any backup removes them.</summary>
    public bool IsDue { get; private init; }

    /// <summary>Computes the next expiry.</summary>
    /// <param name="backups">All sets of the repository, oldest first.</param>
    /// <param name="retention">The repository's retention.</param>
    /// <param name="asked">The sets in question, oldest first.</param>
    /// <param name="now">The time from which days are counted.</param>
    public static RetentionExpiry Next(
        IReadOnlyList<PgBackRestBackup> backups,
        Retention retention,
        IReadOnlyList<PgBackRestBackup> asked,
        DateTimeOffset now)
    {
        if (retention is { FullText: null, Diff: null, Archive: null })
        {
            return new RetentionExpiry([], "not known: no retention was found", null);
        }

        if (asked.All(set => set is { IsKept: true, IsPastRetention: true })
            || backups.Any(set => set.KeptAs.HasFlag(PgBackRestKeep.UnreadableMark)))
        {
            return new RetentionExpiry([], null, null);
        }

        var fulls = backups.Where(set => set.Type == PgBackRestBackupType.Full).ToList();
        var retained = Retained(coming: 0);
        var withoutWal = WithoutWal(retained, retention, coming: 0);

        // A recovery's backup expires nothing, so sets can be due already.
        if (asked.Except(retained).Any(set => !set.IsKept || (!set.IsPastRetention && fulls.Contains(set))))
        {
            return Of(retained, $"with the next backup: {Rules(retention)}") with { IsDue = true };
        }

        retained = Retained(coming: 1);
        withoutWal = WithoutWal(retained, retention, coming: 1);
        if (asked.Except(retained).Union(asked.Intersect(withoutWal)).Any())
        {
            return Of(retained, $"with the next full backup: {Rules(retention)}");
        }

        // The oldest full backup goes when the next one alone reaches back far enough.
        fulls.RemoveAll(set => set.IsPastRetention || !CountedSets.Counts(set));
        if (retention.Days is not { } days || fulls is not [var oldest, var second, ..] || !asked.Contains(oldest)
            || days > (DateTimeOffset.MaxValue - second.StoppedAt).TotalDays)
        {
            return new RetentionExpiry([], null, null);
        }

        var date = second.StoppedAt.AddDays(days).UtcDateTime.ToString("u", CultureInfo.InvariantCulture);
        return Of(Without(backups, [oldest]), $"with the first backup after {date}: {Rules(retention)}");

        List<PgBackRestBackup> Retained(int coming)
        {
            var left = Without(backups, CountedSets.ExpiredFulls(fulls, retention, now, coming));
            var diffs = CountedSets.Beyond(CountedSets.Of(left, PgBackRestBackupType.Diff), retention.Diff - coming);
            return Without(left, diffs.Where(set => set.Type == PgBackRestBackupType.Diff));
        }

        RetentionExpiry Of(List<PgBackRestBackup> left, string text) => new(
            [.. asked.Except(left).Where(set => !set.IsKept).Select(set => set.Label)],
            text,
            asked.Intersect(left).Except(withoutWal).FirstOrDefault());
    }

    /// <summary>The sets after which the WAL is gone on purpose: by retention-archive, or past the retention.</summary>
    /// <param name="backups">All sets of the repository, oldest first.</param>
    /// <param name="retentions">The retention of each command that expires.</param>
    public static IEnumerable<PgBackRestBackup> WithExpiredWal(
        IReadOnlyList<PgBackRestBackup> backups, IEnumerable<Retention> retentions) =>
        retentions.Where(retention => retention.ShortensWindow)
            .SelectMany(retention => WithoutWal(backups, retention, coming: 0))
            .Union(backups.Where(set => set.IsPastRetention));

    // Each coming backup takes one of the places.
    private static List<PgBackRestBackup> WithoutWal(
        IReadOnlyList<PgBackRestBackup> sets, Retention retention, int coming)
    {
        var counted = CountedSets.Of(sets, retention.ArchiveType);
        var beyond = CountedSets.Beyond(counted, retention.Archive - coming).Count();
        return beyond == 0 ? [] : [.. sets.TakeWhile(set => set != counted.ElementAtOrDefault(beyond))];
    }

    private static List<PgBackRestBackup> Without(
        IEnumerable<PgBackRestBackup> sets, IEnumerable<PgBackRestBackup> expired)
    {
        var labels = expired.Select(set => set.Label).ToHashSet(StringComparer.Ordinal);
        return [.. sets.Where(set => !labels.Contains(set.Label) && !set.References.Any(labels.Contains))];
    }

    private static string Rules(Retention retention)
    {
        string?[] rules =
        [
            retention.FullText,
            retention.Diff is { } diff ? $"{diff} differential" : null,
            retention.ShortensWindow ? $"the WAL of {retention.ArchiveText}" : null,
        ];
        return $"the retention is {string.Join(", ", rules.OfType<string>().DefaultIfEmpty("unlimited"))}";
    }
}
