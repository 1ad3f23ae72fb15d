using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Schedules.Windows;

namespace ZabbixDR.Engine.Schedules;

/// <summary>What starts the jobs on a host.</summary>
/// <param name="deployment">The name of the deployment.</param>
internal abstract class JobTimers(string deployment)
{
    protected const string Origin = "# Install-DrSchedule wrote this file, and replaces it.";

    /// <summary>The time after which systemd ends a job.</summary>
    public static TimeSpan LongestRun { get; } = TimeSpan.FromDays(1);

    protected string Deployment => deployment;

    /// <summary>The Task Scheduler on Windows, systemd where it runs, else cron.</summary>
    public static async Task<JobTimers> OnAsync(ScheduledHost host, string deployment, CancellationToken cancellation)
    {
        if (host.IsManagement && TaskService.Here is { } tasks)
        {
            return new TaskTimers(deployment, tasks);
        }

        // sd_booted(3)
        var booted = await NodeFiles.StatAsync(host.Node, "/run/systemd/system", cancellation, user: null)
            .ConfigureAwait(false);
        return booted is null ? new CronTimers(deployment) : new SystemdTimers(deployment);
    }

    /// <summary>The name of a job's unit, without a suffix.</summary>
    public string Unit(DrScheduledJob job) => $"zabbixdr-{deployment}-{JobPrograms.NameOf(job)}";

    /// <summary>The files that start a job at its time.</summary>
    /// <param name="time">The job and its time.</param>
    /// <param name="program">The program that runs it.</param>
    /// <param name="run">How the jobs run the module.</param>
    public abstract IEnumerable<HostFile> Of(JobTime time, string program, ModuleRun run);

    /// <summary>The programs that the jobs of a host share.</summary>
    public virtual IEnumerable<HostFile> Programs(JobPrograms programs, ScheduledHost host, ModuleRun run) =>
        programs.Of(host, run);

    /// <summary>Reads a file of the schedule; null if it does not exist.</summary>
    public virtual Task<string?> ReadFileAsync(INode node, HostFile file, CancellationToken cancellation) =>
        NodeFiles.ReadTextAsync(node, file.Path, cancellation, user: null);

    /// <summary>A wanted file together with what was read.</summary>
    public virtual HostFile Compared(HostFile file, string? found) => file with { Found = found };

    /// <summary>Reads what the jobs wrote down about their last runs, in the order of the times.</summary>
    public virtual Task<IReadOnlyList<JobRun?>> ReadRunsAsync(
        INode node, IReadOnlyList<JobTime> times, CancellationToken cancellation) =>
        JobRun.ReadAsync(node, times.Select(time => Unit(time.Job)), cancellation);

    /// <summary>Checks a time before anything is changed.</summary>
    /// <exception cref="DrException"><c>ScheduleTimeInvalid</c>, <c>ScheduleTimeNotForCron</c>.</exception>
    public abstract Task RequireValidAsync(INode node, string time, CancellationToken cancellation);

    /// <summary>Reads the state of installed jobs.</summary>
    public abstract Task<IReadOnlyDictionary<DrScheduledJob, TimerState>> ReadAsync(
        INode node, IReadOnlyList<JobTime> times, CancellationToken cancellation);

    /// <summary>The command that runs a job now, and ends with it. The job's log has the result.</summary>
    /// <remarks>With the variables of this session, a job could succeed now and fail at its time.</remarks>
    public virtual ChangingCommand RunCommand(DrScheduledJob job, string program) =>
        new("sh", JobPrograms.InJobEnvironment(program, JobPrograms.NameOf(job)))
        {
            Title = $"{program} {JobPrograms.NameOf(job)}",
            AcceptedExitCodes = [.. Enumerable.Range(0, 126)],
        };

    /// <summary>Stops the timers of jobs, so that their files can be changed. Jobs that run go on.</summary>
    public virtual Task StopAsync(
        SharedNode node, IReadOnlyList<DrScheduledJob> jobs, CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Starts the timers of jobs, now and with the host.</summary>
    public virtual Task StartAsync(
        SharedNode node, IReadOnlyList<DrScheduledJob> jobs, CancellationToken cancellation) => Task.CompletedTask;
}
