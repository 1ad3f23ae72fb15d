using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Schedules;

/// <summary>What starts the jobs on a host.</summary>
/// <param name="deployment">The name of the deployment.</param>
internal abstract class JobTimers(string deployment)
{
    protected const string Origin = "# Install-DrSchedule wrote this file, and replaces it.";

    protected string Deployment => deployment;

    /// <summary>systemd where it runs, else cron.</summary>
    public static async Task<JobTimers> OnAsync(INode node, string deployment, CancellationToken cancellation)
    {
        // sd_booted(3)
        var booted = await NodeFiles.StatAsync(node, "/run/systemd/system", cancellation, user: null)
            .ConfigureAwait(false);
        return booted is null ? new CronTimers(deployment) : new SystemdTimers(deployment);
    }

    /// <summary>The name of a job's unit, without a suffix.</summary>
    public string Unit(DrScheduledJob job) => $"zabbixdr-{deployment}-{JobPrograms.NameOf(job)}";

    /// <summary>The files that start a job at its time.</summary>
    /// <param name="time">The job and its time.</param>
    /// <param name="program">The program that runs it.</param>
    public abstract IEnumerable<HostFile> Of(JobTime time, string program);

    /// <summary>Checks a time before anything is changed.</summary>
    /// <exception cref="DrException"><c>ScheduleTimeInvalid</c>, <c>ScheduleTimeNotForCron</c>.</exception>
    public abstract Task RequireValidAsync(INode node, string time, CancellationToken cancellation);

    /// <summary>Reads the state of installed jobs.</summary>
    public abstract Task<IReadOnlyDictionary<DrScheduledJob, TimerState>> ReadAsync(
        INode node, IReadOnlyList<JobTime> times, CancellationToken cancellation);

    /// <summary>Stops the timers of jobs, so that their files can be changed. Jobs that run go on.</summary>
    public abstract Task StopAsync(SharedNode node, IReadOnlyList<DrScheduledJob> jobs, CancellationToken cancellation);

    /// <summary>Starts the timers of jobs, now and with the host.</summary>
    public abstract Task StartAsync(
        SharedNode node, IReadOnlyList<DrScheduledJob> jobs, CancellationToken cancellation);
}
