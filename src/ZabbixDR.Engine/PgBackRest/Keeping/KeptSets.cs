namespace ZabbixDR.Engine.PgBackRest.Keeping;

/// <summary>
/// Finds the sets that stay beyond the retention: the protected ones, the sets that these depend on, and the weekly,
/// monthly and yearly ones. The scheduled jobs have the same rules in expiry.awk.
/// </summary>
internal static class KeptSets
{
    private const string Unguarded = " (but the topology's retention lacks keep, so the next job may delete it)";

    private static readonly Tier[] s_tiers =
    [
        new(
            PgBackRestKeep.Weekly,
            "weekly",
            repository => repository.RetentionWeekly,
            day => day.AddDays(-(((int)day.DayOfWeek + 6) % 7)),
            (start, count) => start.AddDays(7 * count),
            start => $"weekly backup of {ISOWeek.GetYear(start)}-W{ISOWeek.GetWeekOfYear(start):00}"),
        new(
            PgBackRestKeep.Monthly,
            "monthly",
            repository => repository.RetentionMonthly,
            day => day.AddDays(1 - day.Day),
            (start, count) => start.AddMonths(count),
            start => string.Create(CultureInfo.InvariantCulture, $"monthly backup of {start:yyyy-MM}")),
        new(
            PgBackRestKeep.Yearly,
            "yearly",
            repository => repository.RetentionYearly,
            day => day.AddDays(1 - day.DayOfYear),
            (start, count) => start.AddYears(count),
            start => $"yearly backup of {start.Year}"),
    ];

    /// <summary>The same sets, each with the reasons for which it is kept.</summary>
    /// <param name="sets">All sets of a stanza in some repositories.</param>
    /// <param name="repositories">The repositories of the topology. Marks count in any repository.</param>
    /// <param name="now">The time by which marks and periods end.</param>
    /// <param name="heedsRecord">Whether a recorded retention counts where it keeps more than the topology.</param>
    public static IReadOnlyList<PgBackRestBackup> Describe(
        IReadOnlyList<PgBackRestBackup> sets,
        IReadOnlyList<RepositorySettings> repositories,
        DateTimeOffset now,
        bool heedsRecord = true)
    {
        var records = sets.Where(set => heedsRecord && RetentionRecord.Of(set) is not null)
            .ToLookup(set => set.Repository, set => RetentionRecord.Of(set)!);
        var unguarded = repositories.Where(one => !one.KeepsBackups && !records.Contains(one.Number))
            .Select(one => one.Number).ToList();
        var byTiers =
            from own in sets.GroupBy(set => set.Repository)
            from tier in s_tiers
            let count = repositories.Where(one => one.Number == own.Key).Select(tier.Count)
                .Concat(records[own.Key].Distinct().Select(record => (int?)record.Limit(tier.Key))).Max() ?? 0
            // A set outside the history in service takes no other set's place. But it stays: a rollback must not
            // cost kept backups.
            from reason in ByTier(own.Where(set => !set.IsOutsideHistory), tier, count, now)
                .UnionBy(ByTier(own, tier, count, now), reason => reason.Set.Label)
            select reason;
        var reasons = ByMarks(sets, now)
            .Select(one => unguarded.Contains(one.Set.Repository) ? one with { Text = one.Text + Unguarded } : one)
            .Concat(byTiers)
            .OrderBy(reason => reason.Kind).ToLookup(reason => (reason.Set.Repository, reason.Set.Label));
        return [.. sets.Select(set => With(set, [.. reasons[(set.Repository, set.Label)]]))];
    }

    /// <summary>Says until when and why a set is kept, such as "kept indefinitely: yearly audit".</summary>
    public static string Text(PgBackRestBackup set) => $"kept {KeepMark.PeriodOf(set.KeptUntil)}: {set.KeepReason}";

    /// <summary>Whether a mark keeps a set: its own, or that of a set that depends on it.</summary>
    public static bool IsByMark(PgBackRestBackup set) =>
        (set.KeptAs & (PgBackRestKeep.Protected | PgBackRestKeep.Dependency | PgBackRestKeep.UnreadableMark)) != 0;

    private static PgBackRestBackup With(PgBackRestBackup set, List<Reason> reasons)
    {
        var isPast = set.Annotations.ContainsKey(KeepMark.PastRetentionKey);
        if (reasons.Count == 0 && !isPast && !set.IsKept)
        {
            return set;
        }

        return set with
        {
            KeptAs = reasons.Aggregate(PgBackRestKeep.None, (all, reason) => all | reason.Kind),
            KeptUntil = reasons.Exists(reason => reason.Until is null) ? null : reasons.Max(reason => reason.Until),
            KeepReason = reasons.Count == 0 ? null : SafeText.Of(string.Join("; ", reasons.Select(one => one.Text))),
            IsPastRetention = isPast,
        };
    }

    private static IEnumerable<Reason> ByMarks(IReadOnlyList<PgBackRestBackup> sets, DateTimeOffset now)
    {
        foreach (var set in sets.Where(set => set.Annotations.ContainsKey(KeepMark.Key)))
        {
            var mark = KeepMark.Of(set);
            if (mark?.Until < now)
            {
                continue;
            }

            yield return mark is null
                ? new(set, PgBackRestKeep.UnreadableMark, null, $"unreadable mark '{set.Annotations[KeepMark.Key]}'")
                : new(set, PgBackRestKeep.Protected, mark.Until, mark.Reason ?? "protected");

            // pgBackRest removes a set together with its prior one, even if it references no file of that.
            for (var needed = PriorOf(set); needed is not null; needed = PriorOf(needed))
            {
                yield return new(needed, PgBackRestKeep.Dependency, mark?.Until, $"needed by {set.Label}");
            }
        }

        PgBackRestBackup? PriorOf(PgBackRestBackup set) =>
            sets.FirstOrDefault(other => other.Label == set.Prior && other.Repository == set.Repository);
    }

    // Only periods with a backup count, so that nothing is lost while no backups are taken. A set from the future,
    // after a wrong clock, would otherwise hold a place for years.
    private static IEnumerable<Reason> ByTier(
        IEnumerable<PgBackRestBackup> sets, Tier tier, int count, DateTimeOffset now)
    {
        var current = tier.Start(now.UtcDateTime.Date);
        var periods = sets.Where(set => set is { Type: PgBackRestBackupType.Full, IsDamaged: false })
            .GroupBy(set => tier.Start(set.StoppedAt.UtcDateTime.Date))
            .Where(period => period.Key <= current).OrderByDescending(period => period.Key).Take(count).ToList();
        foreach (var (period, rank) in periods.Select((period, rank) => (period, rank)))
        {
            // Each further period with a backup takes one place, and the current one may be the first of them.
            var left = count - rank - (periods[0].Key == current ? 0 : 1);
            var (until, note) = left == 0
                ? (now, ", until the next full backup")
                : (new DateTimeOffset(tier.Add(current, left), TimeSpan.Zero), "");
            yield return new(period.MinBy(set => set.StoppedAt)!, tier.Kind, until, tier.Name(period.Key) + note);
        }
    }

    private sealed record Reason(PgBackRestBackup Set, PgBackRestKeep Kind, DateTimeOffset? Until, string Text);

    // Periods are those of the calendar in UTC, and a week begins on Monday.
    private sealed record Tier(
        PgBackRestKeep Kind,
        string Key,
        Func<RepositorySettings, int?> Count,
        Func<DateTime, DateTime> Start,
        Func<DateTime, int, DateTime> Add,
        Func<DateTime, string> Name);
}
