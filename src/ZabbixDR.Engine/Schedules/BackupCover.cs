using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Schedules.OldJobs;

namespace ZabbixDR.Engine.Schedules;

/// <summary>
/// The time that a repository's backups cover. A retention that counts backups covers less if they are taken more
/// often.
/// </summary>
/// <param name="timers">The backup jobs of a host.</param>
/// <param name="cron">Its older cron jobs.</param>
/// <param name="retiresCron">Whether those that the jobs replace are turned off.</param>
internal sealed class BackupCover(IReadOnlyList<BackupTimer> timers, IReadOnlyList<OldCronJob> cron, bool retiresCron)
{
    private const double Week = 7;

    // Months differ in length, and backups in duration.
    private const double Tolerance = 1.25;

    /// <summary>A text for each limit of a retention that covers less time with the new jobs.</summary>
    public IEnumerable<string> Losses(int repository, Retention retention, IReadOnlyList<PgBackRestBackup> sets)
    {
        if (retention.Full is int full and < Retention.Unlimited
            && Days(full, PgBackRestBackupType.Full, sets) is var (old, @new))
        {
            yield return $"repository {repository} keeps {retention.FullText}. {Shrinks(old, @new)} To keep that "
                + $"time, replace full with days: {old:0} in the topology's retention, and run "
                + "Install-PgBackRestConfiguration -Merge. Or change schedule.full-backup and the older cron jobs.";
        }

        if (retention is { ShortensWindow: true, Archive: int archive and < Retention.Unlimited }
            && Days(archive, retention.ArchiveType, sets) is var (oldWal, newWal))
        {
            yield return $"repository {repository} keeps the WAL of {retention.ArchiveText}. "
                + $"{Shrinks(oldWal, newWal)} To keep that time, remove repo{repository}-retention-archive and its "
                + "-type from pgbackrest.conf, or change the schedule.";
        }
    }

    private static string Shrinks(double old, double @new) =>
        $"So far, that reaches back about {old:0} days, and with this schedule only {@new:0}.";

    // Backups in a week, by the middle one of the intervals: a backup by hand does not change that.
    private static double Measured(IEnumerable<PgBackRestBackup> sets, int count)
    {
        var times = sets.Where(set => !set.IsPastRetention).Select(set => set.StoppedAt).TakeLast(count + 1).ToList();
        var intervals = times.Zip(times.Skip(1), (one, next) => (next - one).TotalDays).Order().ToList();
        return intervals.Count == 0 ? double.PositiveInfinity : Week / intervals[intervals.Count / 2];
    }

    // pgBackRest runs one backup at a time, so a cron job in the same minute as a timer adds none.
    private static double Rate(IEnumerable<string?> times, IEnumerable<OldCronJob> jobs)
    {
        var calendars = times.OfType<string>().ToList();
        return calendars.Sum(calendar => TimeFields.OfCalendar(calendar).PerWeek) + jobs
            .Where(job => !calendars.Exists(calendar => TimeFields.Overlap(job.Time, calendar)))
            .Select(job => job.Line > 0 ? job.Time : $"@{job.Path.Split('/')[^2].Split('.')[^1]}")
            .Sum(time => TimeFields.OfCron(time).PerWeek);
    }

    // The days that a number of backups of a type, and of the larger ones, cover; null unless they become fewer.
    private (double Old, double New)? Days(int count, PgBackRestBackupType type, IEnumerable<PgBackRestBackup> sets)
    {
        bool Counts(DrScheduledJob job) =>
            job == DrScheduledJob.FullBackup || (job == DrScheduledJob.DiffBackup && type != PgBackRestBackupType.Full);
        var own = timers.Where(timer => Counts(timer.Job)).ToList();

        // A script that chooses the type itself does not tell how often it takes a full backup.
        var others = cron.Where(job => job.Jobs.Any(Counts)
            && (Counts(DrScheduledJob.DiffBackup) || !job.Jobs.Contains(DrScheduledJob.DiffBackup))).ToList();
        var old = Rate(own.Select(timer => timer.Old), others);
        if (own.TrueForAll(timer => timer.Old is null))
        {
            var measured = Measured(sets.Where(set => set.Type <= type), count);
            old = old > 0 ? Math.Min(old, measured) : measured;
        }

        var @new = Rate(own.Select(timer => timer.New), others.Where(job => !retiresCron || job.More is not null));
        return own.Exists(timer => timer.Old != timer.New) && @new > old * Tolerance
            ? (count * Week / old, count * Week / @new)
            : null;
    }
}

/// <summary>The time of a backup job before and after an installation; null where it has no timer.</summary>
internal sealed record BackupTimer(DrScheduledJob Job, string? Old, string? New);
