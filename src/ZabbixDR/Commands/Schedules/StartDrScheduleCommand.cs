using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Commands.Schedules;

/// <summary>Runs scheduled jobs now, and waits for their results.</summary>
/// <remarks>
/// <para>Use it to try a new schedule, or to retry a job that has failed. The job runs as it does at its scheduled
/// time: with its own account and environment, and its result counts for Get-DrSchedule and Test-DrReadiness.</para>
/// <para>The jobs run one after the other. On a replica, those of pgBackRest end as Skipped. A job that fails returns
/// its result and an error (ScheduledJobFailed). After Ctrl+C, a job of systemd or the Task Scheduler continues.</para>
/// </remarks>
/// <example>
/// <code>Get-DrSchedule | Where-Object LastResult -in Failed, Missed | Start-DrSchedule</code>
/// <para>Retries the jobs that failed or did not run.</para>
/// </example>
/// <example>
/// <code>Start-DrSchedule -Job FullBackup</code>
/// <para>Starts the job on each host that has it. The primary takes the backup.</para>
/// </example>
/// <seealso cref="GetDrScheduleCommand"/>
/// <seealso cref="InstallDrScheduleCommand"/>
[Cmdlet(
    VerbsLifecycle.Start, "DrSchedule",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium, DefaultParameterSetName = "Node")]
[OutputType(typeof(DrSchedule))]
public sealed class StartDrScheduleCommand : ScheduleCmdlet
{
    private bool _hasFoundAny;

    /// <summary>The jobs to run. Needed unless you pipe them.</summary>
    [Parameter(Position = 1, ParameterSetName = "Node")]
    [ValidateNotNullOrEmpty]
    public DrScheduledJob[]? Job { get; set; }

    /// <inheritdoc/>
    protected override async Task WorkAsync(HostSchedule schedule, CancellationToken cancellation)
    {
        if (Job is null && !HasPipedJobs)
        {
            throw ScheduledJobErrors.ScheduledJobUnnamed();
        }

        var isPiped = ChosenOn(schedule);
        foreach (var job in schedule.Jobs.Where(one => Job?.Contains(one.Job) ?? isPiped(one.Job)))
        {
            _hasFoundAny = true;
            if (job.State == DrScheduleState.Missing)
            {
                WriteFailure(ScheduledJobErrors.ScheduledJobMissing(job.Node, [job.Job]));
            }
            else if (AskToChange(job.Node, $"Run the job {job.Job}") is { } permit)
            {
                await RunAsync(schedule, job.Job, permit, cancellation);
            }
        }
    }

    /// <inheritdoc/>
    protected override Task FinishAsync(IReadOnlyList<INode> hosts, CancellationToken cancellation) =>
        _hasFoundAny || Job is null ? Task.CompletedTask : throw ScheduledJobErrors.ScheduledJobMissing(null, Job);

    private async Task RunAsync(
        HostSchedule schedule, DrScheduledJob job, ChangePermit permit, CancellationToken cancellation)
    {
        using var progress = Progress("Scheduled jobs");
        progress.Report(new OperationProgress($"Running {job} on {schedule.Node.Name}"));
        var result = await schedule.RunJobAsync(job, permit, cancellation);
        WriteObject(result);
        if (result.LastResult == DrScheduleResult.Failed)
        {
            WriteFailure(ScheduledJobErrors.ScheduledJobFailed(result));
        }
    }
}
