namespace ZabbixDR.Engine.Schedules.OldJobs;

/// <summary>A backup job of cron that the module did not install.</summary>
/// <param name="Node">Its host.</param>
/// <param name="Path">Its file.</param>
/// <param name="Line">Its line there, from 1; 0 for a whole script, as in /etc/cron.daily.</param>
/// <param name="Jobs">The scheduled jobs that do the same.</param>
public sealed record OldCronJob(string Node, string Path, int Line, IReadOnlyList<DrScheduledJob> Jobs)
{
    /// <summary>What it does beyond these jobs; null if nothing.</summary>
    internal string? More { get; init; }

    internal string Work { get; init; } = string.Join(", ", Jobs);

    /// <summary>The time fields of its line; empty for a whole script.</summary>
    internal string Time { get; init; } = "";

    /// <summary>Why it must stay; null if installed jobs replace it.</summary>
    /// <param name="topology">The deployment.</param>
    /// <param name="schedule">The scheduled jobs of all hosts.</param>
    public string? WhyNeeded(DrTopology topology, IReadOnlyList<DrSchedule> schedule) =>
        More ?? Jobs.Select(job => WhyNotBy(job, topology, schedule)).FirstOrDefault(reason => reason is not null);

    /// <summary>Its place and its work. The command is left out: it may contain a password.</summary>
    public override string ToString() => $"{Path}{(Line > 0 ? $" line {Line}" : "")} ({Work})";

    /// <summary>Advice if a scheduled backup starts in the same minute as it, after a space; else empty.</summary>
    internal string CollisionWith(IEnumerable<DrSchedule> schedule)
    {
        var same = schedule.Where(one => one.Node == Node && IsBackup(one.Job) && Jobs.Any(IsBackup))
            .Where(one => one.Schedule is { } time && TimeFields.Overlap(Time, time))
            .Select(one => $"{one.Job} ({one.Schedule})").ToList();
        return same.Count == 0
            ? ""
            : $" Line {Line} starts in the same minute as {string.Join(" and ", same)}, and pgBackRest runs one "
                + "backup at a time. Remove that line, or change its time or schedule in the topology.";

        static bool IsBackup(DrScheduledJob job) => job is DrScheduledJob.FullBackup or DrScheduledJob.DiffBackup;
    }

    private string? WhyNotBy(DrScheduledJob job, DrTopology topology, IReadOnlyList<DrSchedule> schedule)
    {
        // Only the primary takes backups, so the job of another server replaces none here.
        var isOwn = job is DrScheduledJob.FullBackup or DrScheduledJob.DiffBackup or DrScheduledJob.Verify;
        var successors = schedule.Where(one => one.Job == job && (!isOwn || one.Node == Node)).ToList();
        if (successors.Count == 0
            || successors.Exists(one => one.State != DrScheduleState.Installed || one.Schedule is null))
        {
            return $"the job {job} is not installed";
        }

        if (successors.Exists(one => one.LastResult is DrScheduleResult.Failed or DrScheduleResult.Missed))
        {
            return $"the last run of the job {job} did not succeed";
        }

        var access = topology.Access;
        SecretReference?[] secrets = job switch
        {
            DrScheduledJob.EtcdSnapshot => [topology.Etcd?.Password, access.IdentityPassphrase, access.BecomePassword],
            DrScheduledJob.Configuration =>
                [topology.Configuration?.Key, access.IdentityPassphrase, access.BecomePassword],
            _ => [],
        };
        var unseen = secrets.OfType<SecretReference>()
            .FirstOrDefault(secret => secret.Source != SecretSource.File || !File.Exists(secret.Name));
        return unseen is null || successors.TrueForAll(one => one.LastResult == DrScheduleResult.Succeeded)
            ? null
            : $"the job {job} has not yet shown that it can read {unseen}; keep this secret in a file";
    }
}
