using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Schedules;
using ZabbixDR.Engine.Schedules.OldJobs;

namespace ZabbixDR.Commands.Schedules;

/// <summary>Installs the scheduled jobs: backups, verification, restore drills and checks.</summary>
/// <remarks>
/// <para>Use it to set up the schedule. Run it again after a change to the topology file and after an upgrade of the
/// module. A second run changes nothing. The schedule section of the topology has the times, as in systemd.time(7) and
/// in the time zone of each host.</para>
/// <list type="bullet">
/// <item>FullBackup, DiffBackup and Verify run pgBackRest on the PostgreSQL nodes. On a cluster, they are installed on
/// both nodes, but only the primary performs them, so backups continue after a failover. If a repository has a host,
/// they run there. The nodes need no PowerShell.</item>
/// <item>Configuration, RestoreDrill, Readiness and, on a cluster, EtcdSnapshot need the module. They run on the
/// management host, as the user who installs them. They do not see the environment variables of your session: use file:
/// for secrets.</item>
/// </list>
/// <para>It first tests what each job needs in its own environment: secrets, the SSH login, directories, programs and
/// repositories. A warning names what would fail, and the job is installed anyway.</para>
/// <para>systemd starts the jobs, and catches up on a run that was due while the host was powered off. Just after
/// a boot, a backup waits up to an hour for PostgreSQL, and a job of the module up to ten minutes for a healthy
/// deployment. If the management host has no systemd, cron starts them, and missed runs are skipped. On Windows, they
/// are tasks of the Task Scheduler.</para>
/// <para>No backup starts while a recovery run holds the node. After a backup, old ones expire according to the
/// retention. However, nothing expires if a damaged backup would become the oldest. A scheduled backup does
/// not estimate the free space and does not look for a second primary, unlike Invoke-PgBackRestBackup.</para>
/// <para>A repository that keeps backups records its retention, and no job with a shorter one expires anything. If the
/// topology shortens the retention, the command lists the backups that will be removed, and prompts.</para>
/// <para>It also prompts if full backups would be taken more often than so far, so that a retention by number covers
/// less time. The same goes for removing a backup job, dropping a repository, and replacing another deployment's jobs.
/// If nobody can answer, it installs nothing (BackupLossUnconfirmed). -Confirm:$false accepts these losses.</para>
/// <para>A warning names each older cron job that backs up the same data: in /etc/crontab, /etc/cron.d and the users'
/// crontabs, including through a script. They stay unless you add -RetireCronJob.</para>
/// <para>-WhatIf lists the files, and -WhatIf -Verbose also shows their content. Get-DrSchedule shows how the jobs
/// ended, and Test-DrReadiness fails if one did not succeed. After Install-DrMonitoring, that opens a problem in
/// Zabbix.</para>
/// </remarks>
/// <example>
/// <code>Install-DrSchedule -WhatIf</code>
/// <para>Shows which files would be written on each host.</para>
/// </example>
/// <example>
/// <code>Install-DrSchedule; Get-DrSchedule</code>
/// <para>Installs the jobs everywhere, and shows when each one runs next.</para>
/// </example>
/// <example>
/// <code>Install-DrSchedule pg-siteA -Confirm:$false</code>
/// <para>Installs the jobs on one node, for example after it was rebuilt. Does not prompt.</para>
/// </example>
/// <example>
/// <code>Get-DrSchedule | Where-Object State -ne Installed | Install-DrSchedule</code>
/// <para>Installs only the jobs that are missing, changed or stopped.</para>
/// </example>
/// <example>
/// <code>Install-DrSchedule -RetireCronJob</code>
/// <para>Installs the jobs, and turns off the cron jobs that they replace.</para>
/// </example>
/// <seealso cref="GetDrScheduleCommand"/>
/// <seealso cref="UninstallDrScheduleCommand"/>
/// <seealso cref="Checks.TestDrReadinessCommand"/>
[Cmdlet(
    VerbsLifecycle.Install, "DrSchedule",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium, DefaultParameterSetName = "Node")]
[OutputType(typeof(DrSchedule))]
public sealed class InstallDrScheduleCommand : ScheduleCmdlet
{
    private readonly List<DrSchedule> _installed = [];

    /// <summary>
    /// Comments out the cron lines that the installed jobs replace. A copy of each file stays on its host, in
    /// /var/lib/zabbixdr/retired-cron. A line that does more than the scheduled job stays, and a warning says why.
    /// </summary>
    [Parameter]
    public SwitchParameter RetireCronJob { get; set; }

    /// <inheritdoc/>
    protected override async Task<HostSchedule> PrepareAsync(HostSchedule schedule, CancellationToken cancellation)
    {
        var wanted = await schedule.ToInstallAsync(ChosenOn(schedule), cancellation);
        AddHostWarnings(wanted.Node.Name, await wanted.TryAsync(cancellation));
        return wanted;
    }

    /// <inheritdoc/>
    protected override Task<bool> ConfirmAsync(IReadOnlyList<HostSchedule> schedules, CancellationToken cancellation) =>
        ConfirmJobsAsync(schedules, RetireCronJob, cancellation);

    /// <inheritdoc/>
    protected override async Task WorkAsync(HostSchedule schedule, CancellationToken cancellation)
    {
        if (schedule.IsRight)
        {
            Report(schedule.Jobs);
        }
        else if (AskToChange(schedule.Node.Name, ActionOf("Install scheduled jobs", schedule)) is { } permit)
        {
            Report(await schedule.RunAsync(permit, cancellation));
            schedule.Limits.ToList().ForEach(SayLast);
            SayArchiveIsOutdated();
        }
        else
        {
            _installed.AddRange(
                schedule.Jobs.Select(job => IsWhatIf ? job with { State = DrScheduleState.Installed } : job));
        }
    }

    /// <inheritdoc/>
    protected override async Task FinishAsync(IReadOnlyList<INode> hosts, CancellationToken cancellation)
    {
        await foreach (var outcome in HostCron.ReadEachAsync(Deployment, hosts, cancellation))
        {
            try
            {
                await OfferAsync(outcome.Value ?? throw outcome.Failure!, cancellation);
            }
            catch (DrException failure) when (RetireCronJob)
            {
                WriteFailure(failure);
            }
            catch (DrException failure)
            {
                WriteWarning($"The cron jobs of {outcome.Node.Name} are unknown. {failure.Message}");
            }
        }

        WriteHostWarnings();
        if (Deployment.Topology.Monitoring is null && _installed.Exists(job => job.Job == DrScheduledJob.Readiness))
        {
            Say("For alerts on failed jobs, run Install-DrMonitoring once, or set monitoring.hook in the topology.");
        }
    }

    private void Report(IReadOnlyList<DrSchedule> jobs)
    {
        _installed.AddRange(jobs);
        WriteObject(jobs, enumerateCollection: true);
    }

    private async Task OfferAsync(HostCron cron, CancellationToken cancellation)
    {
        var (name, (replaced, warnings)) = (cron.Node.Name, cron.Compare(Deployment.Topology, _installed));
        AddHostWarnings(name, warnings);
        var list = string.Join(", ", replaced);
        if (replaced.Count > 0 && !RetireCronJob)
        {
            AddHostWarnings(name, $"{name}: these cron jobs duplicate the schedule: {list}. "
                + "Install-DrSchedule -RetireCronJob turns these lines off, and keeps a copy.");
        }
        else if (replaced.Count > 0
            && AskToChange(name, $"Retire {list}, with a copy in {HostCron.Copies}") is { } permit)
        {
            await cron.RetireAsync(replaced, permit, cancellation);
            SayArchiveIsOutdated();
            Say($"{name}: retired {list}. The original files are in {HostCron.Copies}.");
        }
    }
}
