using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Schedules;

internal sealed class SystemdTimers(string deployment) : JobTimers(deployment)
{
    private const string Systemctl = "systemctl";

    // systemd writes it in the time zone of the command, which is UTC.
    private const string Time = "ddd yyyy-MM-dd HH:mm:ss 'UTC'";

    public override IEnumerable<HostFile> Of(JobTime time, string program, ModuleRun run)
    {
        var (job, calendar) = time;
        var name = JobPrograms.NameOf(job);
        var path = $"/etc/systemd/system/{Unit(job)}";
        yield return new HostFile($"{path}.service", calendar is null ? null : Service(program, name), job);
        yield return new HostFile($"{path}.timer", calendar is null ? null : Timer(calendar, name), job);
    }

    public override async Task RequireValidAsync(INode node, string time, CancellationToken cancellation)
    {
        var command = new ObservingCommand("systemd-analyze", "calendar", time) { AcceptedExitCodes = [0, 1] };
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        if (result.ExitCode != 0)
        {
            throw ScheduleTimeInvalid(node, time, result.Error);
        }

        if (result.Lines.Any(line => line.Trim() == "Next elapse: never"))
        {
            throw ScheduleTimeInvalid(
                node, time, "this time is in the past or does not exist, so the job would never run");
        }
    }

    public override async Task<IReadOnlyDictionary<DrScheduledJob, TimerState>> ReadAsync(
        INode node, IReadOnlyList<JobTime> times, CancellationToken cancellation)
    {
        if (times.Count == 0)
        {
            return new Dictionary<DrScheduledJob, TimerState>();
        }

        var units = times.SelectMany(time => new[] { $"{Unit(time.Job)}.timer", $"{Unit(time.Job)}.service" });
        const string Properties = "ActiveState,SubState,UnitFileState,NextElapseUSecRealtime,Result";
        var shown = (await UnitProperties.ReadAsync(node, units, Properties, cancellation).ConfigureAwait(false))
            .Chunk(2);
        return times.Zip(shown).ToDictionary(one => one.First.Job, one => StateOf(one.Second[0], one.Second[1]));
    }

    public override async Task StopAsync(
        SharedNode node, IReadOnlyList<DrScheduledJob> jobs, CancellationToken cancellation)
    {
        if (jobs.Count > 0)
        {
            var timers = jobs.Select(job => $"{Unit(job)}.timer").ToList();
            await node.RunAsync(AsRoot("disable", ["--now", .. timers]), cancellation).ConfigureAwait(false);

            // With the time of the last run, a timer with a new time would start the job at once.
            var stamps = timers.Select(timer => $"/var/lib/systemd/timers/stamp-{timer}");
            await node.RunAsync(AsOwner.Remove([.. stamps]), cancellation).ConfigureAwait(false);
            await node.RunAsync(ForgetFailures(jobs), cancellation).ConfigureAwait(false);
        }
    }

    public override async Task StartAsync(
        SharedNode node, IReadOnlyList<DrScheduledJob> jobs, CancellationToken cancellation)
    {
        await node.RunAsync(AsRoot("daemon-reload"), cancellation).ConfigureAwait(false);
        if (jobs.Count > 0)
        {
            await node.RunAsync(ForgetFailures(jobs), cancellation).ConfigureAwait(false);
            var timers = jobs.Select(job => $"{Unit(job)}.timer");
            await node.RunAsync(AsRoot("enable", ["--now", .. timers]), cancellation).ConfigureAwait(false);
        }
    }

    // A service of type oneshot has started when it has ended. If it fails, the command ends with 1.
    public override ChangingCommand RunCommand(DrScheduledJob job, string program) =>
        AsRoot("start", $"{Unit(job)}.service") with { AcceptedExitCodes = [0, 1] };

    // systemd keeps a failed unit also when its file is gone, and a new job would inherit the failure. The job's own
    // log stays. For a unit that is not loaded, the command ends with 1.
    private ChangingCommand ForgetFailures(IEnumerable<DrScheduledJob> jobs) =>
        AsRoot("reset-failed", [.. jobs.Select(job => $"{Unit(job)}.service")]) with { AcceptedExitCodes = [0, 1] };

    private static ChangingCommand AsRoot(string verb, params string[] arguments) =>
        new(Systemctl, ["--quiet", verb, .. arguments]) { User = "root" };

    private static TimerState StateOf(UnitProperties timer, UnitProperties service)
    {
        // A timer whose last time is past stays active.
        var isActive = timer["ActiveState"] == "active" && timer["UnitFileState"] == "enabled"
            && timer["SubState"] != "elapsed";
        var next = timer["NextElapseUSecRealtime"];
        DateTimeOffset? nextRun = DateTimeOffset.TryParseExact(
            next, Time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;
        var result = service["Result"];

        // The program of the job did not even start.
        return new TimerState(isActive, nextRun, run => result == "success" || run?.Result == DrScheduleResult.Failed
            ? run
            : new JobRun(null, DrScheduleResult.Failed, $"systemd could not run it ({result}): see its journal"));
    }

    // The job may have been due while the host was off: it then needs the network first.
    private string Service(string program, string name) =>
        $"""
        {Origin}
        [Unit]
        Description=ZabbixDR {Deployment}: {name}
        Wants=network-online.target
        After=network-online.target

        [Service]
        Type=oneshot
        ExecStart={program} {name}
        SuccessExitStatus=75
        TimeoutStartSec=1d

        """;

    // Persistent: a run that was due while the host was off follows when the host is on again.
    private string Timer(string calendar, string name) =>
        $"""
        {Origin}
        [Unit]
        Description=ZabbixDR {Deployment}: {name}

        [Timer]
        OnCalendar={calendar}
        Persistent=true

        [Install]
        WantedBy=timers.target

        """;

    /// <error>systemd rejects a time in the schedule, or that time never occurs.</error>
    private static DrException ScheduleTimeInvalid(INode node, string time, string said) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        node.Name,
        $"Reading the time '{time}' in the schedule",
        said,
        "Correct it in the schedule section of the topology file: see systemd.time(7).");
}
