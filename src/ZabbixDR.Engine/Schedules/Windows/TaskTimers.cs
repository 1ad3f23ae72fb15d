namespace ZabbixDR.Engine.Schedules.Windows;

/// <summary>
/// Tasks of the Task Scheduler, for a management host that runs Windows. A task counts as a file of the schedule, with
/// its name as the path. The scripts and the output of the last runs are in the user's state folder.
/// </summary>
/// <param name="deployment">The name of the deployment.</param>
/// <param name="service">The Task Scheduler.</param>
internal sealed class TaskTimers(string deployment, TaskService service) : JobTimers(deployment)
{
    private const string Error = "ERROR: ";

    // SCHED_S_TASK_TERMINATED of winerror.h.
    private const int Terminated = 0x41306;

    private static readonly StateFiles s_scripts = new("schedule", ".ps1");
    private static readonly StateFiles s_logs = new("schedule", ".log");

    /// <summary>The file with the output of a job's last run.</summary>
    public static string LogOf(string unit) => s_logs.PathOf(unit);

    public override IEnumerable<HostFile> Programs(JobPrograms programs, ScheduledHost host, ModuleRun run) =>
    [
        new(Script("task"), EmbeddedText.Read("scheduled-task.ps1")),
        new(Script("module"), run.In(EmbeddedText.Read("scheduled-jobs.ps1"))),
    ];

    public override IEnumerable<HostFile> Of(JobTime time, string program, ModuleRun run)
    {
        var (job, calendar) = time;
        var name = JobPrograms.NameOf(job);
        var arguments = $"-NoProfile -NonInteractive -File \"{Script("task")}\" \"{Script("module")}\" {name} "
            + $"\"{LogOf(Unit(job))}\"";
        yield return new HostFile(Unit(job), calendar is null ? null : Xml(calendar), job);

        string Xml(string calendar) => CronTime.TryParse(calendar) is not { } start ? "" : TaskXml.Of(
            $"ZabbixDR {Deployment}: {name}. Install-DrSchedule registered this task, and replaces it.",
            start,
            $@"{Environment.UserDomainName}\{run.User}",
            run.PowerShell,
            arguments);
    }

    public override Task RequireValidAsync(INode node, string time, CancellationToken cancellation) =>
        Task.FromResult(CronTime.Parse(time));

    public override Task<string?> ReadFileAsync(INode node, HostFile file, CancellationToken cancellation) =>
        Task.FromResult(file.Job is null ? ReadHere(file.Path) : service.Find(file.Path)?.Xml);

    public override HostFile Compared(HostFile file, string? found) =>
        file is { Job: not null, Text: [_, ..] wanted } && found is not null && TaskXml.DoSame(wanted, found)
            ? file with { Found = wanted }
            : file with { Found = found };

    // The Task Scheduler knows how each run ended: see ReadAsync.
    public override Task<IReadOnlyList<JobRun?>> ReadRunsAsync(
        INode node, IReadOnlyList<JobTime> times, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<JobRun?>>(new JobRun?[times.Count]);

    public override Task<IReadOnlyDictionary<DrScheduledJob, TimerState>> ReadAsync(
        INode node, IReadOnlyList<JobTime> times, CancellationToken cancellation)
    {
        var states = new Dictionary<DrScheduledJob, TimerState>();
        foreach (var job in times.Select(time => time.Job))
        {
            if (service.Find(Unit(job)) is { } task)
            {
                var run = LastRun(task, LogOf(Unit(job)));
                states[job] = new TimerState(task.IsEnabled, task.IsEnabled ? task.NextRun : null, _ => run);
            }
        }

        return Task.FromResult<IReadOnlyDictionary<DrScheduledJob, TimerState>>(states);
    }

    /// <summary>Why a task cannot rely on this path of PowerShell; null if it can.</summary>
    public static string? PowerShellObstacle(string program) =>
        program.Contains(@"\WindowsApps\", StringComparison.OrdinalIgnoreCase)
            ? $"{program} will no longer exist after the next PowerShell update, as with any Store or MSIX "
                + "package. Install PowerShell from its MSI or ZIP file, and run Install-DrSchedule there."
            : null;

    /// <summary>Why a job could not open a path on a share; null if it could, or if that is no share.</summary>
    /// <param name="path">A file or directory that it needs.</param>
    /// <param name="isReplaced">Whether its task is about to be registered again, which drops its password.</param>
    public string? ShareObstacle(DrScheduledJob job, string? path, bool isReplaced) =>
        path is not ['\\', '\\', ..]
        || (!isReplaced && service.Find(Unit(job)) is { } task && TaskXml.HasPassword(task.Xml))
            ? null
            : $"a task without a password cannot open {path}. After the installation, run schtasks /Change "
                + $@"/TN {Unit(job)} /RU {Environment.UserDomainName}\{Environment.UserName} /RP *";

    /// <summary>Writes and removes scripts and tasks. No task ever names a script that is missing.</summary>
    /// <param name="files">All files, as they should be and as they are.</param>
    /// <param name="touched">The jobs whose tasks are registered again or removed.</param>
    /// <exception cref="DrException"><c>TaskSchedulerFailed</c>, and those of <see cref="FileErrors"/>.</exception>
    public void Apply(IReadOnlyList<HostFile> files, IReadOnlyList<DrScheduledJob> touched)
    {
        var scripts = files.Where(file => file.Job is null && !file.IsRight).ToList();
        foreach (var script in scripts.Where(file => file.Text is not null))
        {
            Change(script.Path, () =>
            {
                Directory.CreateDirectory(Path.GetDirectoryName(script.Path)!);
                WholeFile.Write(script.Path, Encoding.UTF8.GetBytes(script.Text!), replace: true);
            });
        }

        foreach (var task in files.Where(file => file.Job is { } job && touched.Contains(job)))
        {
            if (task.Text is not null)
            {
                service.Register(task.Path, task.Text);
            }
            else if (task.Found is not null)
            {
                service.Delete(task.Path);
                Remove(LogOf(task.Path));
            }
        }

        scripts.Where(file => file.Text is null).Select(file => file.Path).ToList().ForEach(Remove);
    }

    /// <summary>Runs a task now, unless it runs already, and waits for its end.</summary>
    /// <exception cref="DrException"><c>TaskSchedulerFailed</c>.</exception>
    public async Task RunAsync(DrScheduledJob job, CancellationToken cancellation)
    {
        var (before, poll) = (service.Find(Unit(job)), Poll.UpTo(TimeSpan.FromSeconds(1)));
        if (before is not { IsRunning: true })
        {
            // The task is queued first, and has the result of its last run until it begins.
            service.Start(Unit(job));
            await poll.For(TimeSpan.FromSeconds(30))
                .UntilAsync(() => Task.FromResult(service.Find(Unit(job))?.LastRun != before?.LastRun), cancellation)
                .ConfigureAwait(false);
        }

        await poll.For(LongestRun)
            .UntilAsync(() => Task.FromResult(service.Find(Unit(job)) is not { IsRunning: true }), cancellation)
            .ConfigureAwait(false);
    }

    private string Script(string kind) => s_scripts.PathOf($"zabbixdr-{Deployment}.{kind}");

    private static JobRun? LastRun(RegisteredTask task, string log)
    {
        if (task.LastRun is not { } started)
        {
            return null;
        }

        // A task that could not start leaves the output of the run before it.
        var isCurrent = File.GetLastWriteTimeUtc(log) >= started.UtcDateTime;
        var lines = SafeText.Of((isCurrent ? ReadHere(log) : null) ?? "")
            .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var code = string.Create(CultureInfo.InvariantCulture, $"0x{task.LastResult:X}");
        var error = lines.LastOrDefault(line => line.StartsWith(Error, StringComparison.Ordinal))
            ?? $"the Task Scheduler reports {code}: see the task's history";
        return task switch
        {
            { IsRunning: true } => new JobRun(started, DrScheduleResult.Running, lines.LastOrDefault("")),
            { LastResult: 0 } => new(started, DrScheduleResult.Succeeded, lines.LastOrDefault("")) { ExitCode = 0 },
            { LastResult: Terminated } => new JobRun(started, DrScheduleResult.Failed, "it was interrupted"),
            _ => new JobRun(started, DrScheduleResult.Failed, error) { ExitCode = unchecked((int)task.LastResult) },
        };
    }

    private static string? ReadHere(string path)
    {
        try
        {
            return File.Exists(path) ? SmallFile.ReadText(path) : null;
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Reading the schedule", path, error);
        }
    }

    private static void Remove(string path)
    {
        if (File.Exists(path))
        {
            Change(path, () => File.Delete(path));
        }
    }

    private static void Change(string path, Action change)
    {
        try
        {
            change();
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Changing the schedule", path, error);
        }
    }
}
