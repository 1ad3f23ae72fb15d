using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Commands.Schedules;

/// <summary>Removes the scheduled jobs that Install-DrSchedule installed.</summary>
/// <remarks>
/// It prompts for each host, because no backup is taken without the jobs. It removes their files and timers, and the
/// records of their last runs. Backups, snapshots and archives stay. A job that is running now continues. To stop a
/// single job permanently, set its time to never in the schedule section of the topology, and run Install-DrSchedule.
/// If a repository keeps backups beyond the retention, these jobs apply its retention, and a warning says how to hand
/// retention back to pgBackRest.
/// </remarks>
/// <example>
/// <code>Uninstall-DrSchedule</code>
/// <para>Removes all scheduled jobs from the nodes and from the management host.</para>
/// </example>
/// <example>
/// <code>Uninstall-DrSchedule pg-siteB -WhatIf</code>
/// <para>Shows which files would be removed from one node.</para>
/// </example>
/// <example>
/// <code>Get-DrSchedule pg-siteB | Where-Object Job -eq Verify | Uninstall-DrSchedule</code>
/// <para>Removes one job from one node. The others stay.</para>
/// </example>
/// <seealso cref="GetDrScheduleCommand"/>
/// <seealso cref="InstallDrScheduleCommand"/>
[Cmdlet(
    VerbsLifecycle.Uninstall, "DrSchedule",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = "Node")]
public sealed class UninstallDrScheduleCommand : ScheduleCmdlet
{
    /// <inheritdoc/>
    protected override Task<HostSchedule> PrepareAsync(HostSchedule schedule, CancellationToken cancellation)
    {
        AddHostWarnings(schedule.Node.Name, schedule.ToRemove(ChosenOn(schedule)).StoppedExpiry);
        return Task.FromResult(schedule);
    }

    /// <inheritdoc/>
    protected override async Task WorkAsync(HostSchedule schedule, CancellationToken cancellation)
    {
        var removed = schedule.ToRemove(ChosenOn(schedule));
        if (!removed.IsRight
            && AskToChange(removed.Node.Name, ActionOf("Remove scheduled jobs", removed)) is { } permit)
        {
            await removed.RunAsync(permit, cancellation);
            Say($"{removed.Node.Name}:\n  {string.Join("\n  ", removed.Changes)}");
            SayArchiveIsOutdated("If you keep using ZabbixDR, run Backup-DrConfiguration.");
        }
    }
}
