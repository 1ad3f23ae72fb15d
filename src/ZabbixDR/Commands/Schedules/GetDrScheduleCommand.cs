using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Commands.Schedules;

/// <summary>
/// Gets the scheduled jobs: when they run, how the last run ended, and whether they are still as installed.
/// </summary>
/// <remarks>
/// <para>State compares each job with what Install-DrSchedule would install: Missing, Changed (a file differs),
/// Stopped (the timer does not run, or does not start with the host) or Outdated (an earlier version of the module or
/// of the topology installed it). Install-DrSchedule corrects all of them.</para>
/// <para>A job is Broken if PowerShell, the module, the topology file, or a key or secret that this file names is not
/// where the job expects it. MissingFiles names them. It is also Broken if its PowerShell is too old for its module.
/// BrokenReason says which is the case. Install-DrSchedule makes the job use the PowerShell and the files of your
/// session.</para>
/// <para>On a replica, the jobs of pgBackRest end as Skipped. Message is the reason for a failure. The whole output of
/// the last run is on the host, in /var/lib/zabbixdr/schedule, and in the journal of Unit.</para>
/// </remarks>
/// <example>
/// <code>Get-DrSchedule</code>
/// <para>Lists the jobs of all nodes and of the management host.</para>
/// </example>
/// <example>
/// <code>Get-DrSchedule | Where-Object LastResult -in Failed, Missed | Format-List</code>
/// <para>Shows what went wrong the last time, and why.</para>
/// </example>
/// <seealso cref="InstallDrScheduleCommand"/>
/// <seealso cref="StartDrScheduleCommand"/>
/// <seealso cref="UninstallDrScheduleCommand"/>
/// <seealso cref="Checks.TestDrReadinessCommand"/>
[Cmdlet(VerbsCommon.Get, "DrSchedule")]
[OutputType(typeof(DrSchedule))]
public sealed class GetDrScheduleCommand : ObservedNodesCmdlet
{
    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        await foreach (var outcome in ReadSchedules.OfNodesAsync(Deployment, ChosenHosts(), cancellation))
        {
            if (outcome.Failure is { } failure)
            {
                WriteFailure(failure);
            }
            else
            {
                WriteObject(outcome.Value!.SelectMany(schedule => schedule.Jobs), enumerateCollection: true);
            }
        }
    }
}
