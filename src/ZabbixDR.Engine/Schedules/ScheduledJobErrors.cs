namespace ZabbixDR.Engine.Schedules;

/// <summary>The errors of a job that is started by hand.</summary>
public static class ScheduledJobErrors
{
    /// <error>The job is not installed on the host, or no selected host has it.</error>
    public static DrException ScheduledJobMissing(string? host, IEnumerable<DrScheduledJob> jobs) => DrException.Of(
        DrErrorKind.NotFound,
        host,
        $"Starting the job {string.Join(", ", jobs)}",
        host is null ? "it was not found on the hosts that were checked" : "it is not installed",
        "Get-DrSchedule lists the jobs of each host, and Install-DrSchedule installs them.");

    /// <error>Start-DrSchedule got neither -Job nor a job from the pipeline.</error>
    public static DrException ScheduledJobUnnamed() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Starting a job",
        "no job was specified",
        "Add -Job, such as -Job FullBackup, or pipe jobs from Get-DrSchedule.");

    /// <error>A job that Start-DrSchedule ran has failed.</error>
    public static DrException ScheduledJobFailed(DrSchedule job) => DrException.Of(
        DrErrorKind.Remote,
        job.Node,
        $"Running the job {job.Job}",
        job.Message ?? "",
        $"Its full output is in {ScheduledHost.ByHand(job).Log} on that host.");
}
