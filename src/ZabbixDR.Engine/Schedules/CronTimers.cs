namespace ZabbixDR.Engine.Schedules;

/// <summary>Files of cron, for a host without systemd. cron reads a new file by itself.</summary>
internal sealed class CronTimers(string deployment) : JobTimers(deployment)
{
    // cron looks once a minute.
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    public override IEnumerable<HostFile> Of(JobTime time, string program, ModuleRun run)
    {
        var (job, calendar) = time;
        yield return new HostFile(PathOf(job), calendar is null ? null : Text(calendar), job);

        string Text(string calendar) =>
            $"""
            {Origin}
            {CronTime.TryParse(calendar)} root {program} {JobPrograms.NameOf(job)} >/dev/null 2>&1

            """;
    }

    public override async Task RequireValidAsync(INode node, string time, CancellationToken cancellation)
    {
        _ = CronTime.Parse(time);
        var running = new ObservingCommand("ps", "-C", "cron,crond") { AcceptedExitCodes = [0, 1] };
        if ((await node.RunAsync(running, cancellation).ConfigureAwait(false)).ExitCode != 0)
        {
            throw SchedulerMissing(node);
        }
    }

    public override async Task<IReadOnlyDictionary<DrScheduledJob, TimerState>> ReadAsync(
        INode node, IReadOnlyList<JobTime> times, CancellationToken cancellation)
    {
        var states = new Dictionary<DrScheduledJob, TimerState>();
        var now = Clock.Now;
        foreach (var (job, calendar) in times)
        {
            var file = await NodeFiles.StatAsync(node, PathOf(job), cancellation, user: null).ConfigureAwait(false);
            var (last, next) = CronTime.TryParse(calendar ?? "") is not { } time
                ? (DateTimeOffset.MinValue, (DateTimeOffset?)null)
                : time.Around(now - s_patience, TimeZoneInfo.Local);
            states[job] = new TimerState(IsActive: true, next, run =>
                last <= file?.Modified || run?.Started >= last ? run : Missed(last, run));
        }

        return states;
    }

    // cron ignores files with a dot in their name.
    private string PathOf(DrScheduledJob job) => $"/etc/cron.d/{Unit(job).Replace('.', '_')}";

    private static JobRun Missed(DateTimeOffset due, JobRun? run)
    {
        var reason = run?.Result == DrScheduleResult.Running
            ? "the last run has not finished"
            : "check that cron is running";
        return new JobRun(run?.Started, DrScheduleResult.Missed, $"it did not run at {due:u}: {reason}");
    }

    /// <error>Neither systemd nor cron is running on the host.</error>
    private static DrException SchedulerMissing(INode node) => DrException.Refusal(
        DrErrorKind.Precondition,
        node.Name,
        "Installing the schedule",
        "neither systemd nor cron is running there",
        "Install and start cron.");
}
