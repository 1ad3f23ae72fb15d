using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Schedules.Windows;

namespace ZabbixDR.Engine.Schedules;

/// <summary>
/// The schedule of a host: its files as they should be and as they are. It is read first, so that the question to the
/// user names what would change.
/// </summary>
public sealed class HostSchedule
{
    private readonly DeploymentSession _deployment;
    private readonly ScheduledHost _host;
    private readonly IReadOnlyList<HostFile> _files;
    private readonly JobTimers _timers;

    internal HostSchedule(
        DeploymentSession deployment,
        ScheduledHost host,
        IReadOnlyList<HostFile> files,
        JobTimers timers,
        IReadOnlyList<DrSchedule> jobs) =>
        (_deployment, _host, _files, _timers, Jobs) = (deployment, host, files, timers, jobs);

    /// <summary>The host.</summary>
    public INode Node => _host.Node;

    /// <summary>The jobs that are or should be installed.</summary>
    public IReadOnlyList<DrSchedule> Jobs { get; }

    /// <summary>Whether nothing has to be changed.</summary>
    public bool IsRight => Touched.Count == 0 && _files.All(file => file.IsRight);

    /// <summary>What the host's scheduler cannot do.</summary>
    public IEnumerable<string> Limits => _timers is CronTimers
        ? [$"{Node.Name} has no systemd, so cron starts the jobs. It skips a run that is due while the host is off."]
        : [];

    /// <summary>A warning for each repository whose retention is applied by a job that would be removed.</summary>
    public IEnumerable<string> StoppedExpiry =>
        from repository in RepositoryHost.ReachedBy(_deployment.Topology, Node.Definition)
        where repository.KeepsBackups && _files.Any(file =>
            file is { Job: DrScheduledJob.FullBackup or DrScheduledJob.DiffBackup, Text: null, Found: not null })
        select $"{Node.Name}: the backup jobs apply the retention of repository {repository.Number}, and pgBackRest "
            + "does not remove backups from it by itself. To let pgBackRest manage the retention again, remove keep, "
            + "weekly, monthly and yearly from the topology file, connect again, and run "
            + "Install-PgBackRestConfiguration -Merge. That command lists the kept backups that would be deleted.";

    /// <summary>What would change, one line for each file and timer.</summary>
    public IEnumerable<string> Changes =>
    [
        .. _files.Where(file => !file.IsRight).Select(file => file switch
        {
            { Text: null } => $"remove {file.Path}",
            { Found: null } => $"write {file.Path}",
            _ => $"replace {file.Path}",
        }),
        .. Touched.Where(job => IsWanted(job.Job)).Select(job => $"start {job.Unit} ({job.Schedule})"),
    ];

    /// <summary>The files that would be written, with their content.</summary>
    public IEnumerable<(string Path, string Text)> Written =>
        _files.Where(file => !file.IsRight && file.Text is not null).Select(file => (file.Path, file.Text!));

    /// <summary>A warning if the installation would replace the jobs of another deployment.</summary>
    public IEnumerable<string> Displaced => IsRight || Conflict is null ? [] : [$"{Node.Name}: {Conflict.Warning}"];

    /// <summary>Whether pgBackRest's jobs are to be installed, with the topology's retention.</summary>
    public bool InstallsRetention { get; private init; }

    internal NameConflict? Conflict { get; init; }

    // The jobs whose timers have to be set or removed.
    private List<DrSchedule> Touched => [.. Jobs.Where(job =>
        _files.Any(file => file.Job == job.Job && !file.IsRight)
        || (job.State == DrScheduleState.Stopped && IsWanted(job.Job)))];

    /// <summary>The same schedule, to be installed for the user of this session.</summary>
    /// <param name="isChosen">Whether to install a job. The others stay as they are.</param>
    /// <exception cref="DrException"><c>ScheduleTimeInvalid</c>, and those of <see cref="INode"/>.</exception>
    public async Task<HostSchedule> ToInstallAsync(Func<DrScheduledJob, bool> isChosen, CancellationToken cancellation)
    {
        var times = _host.Jobs.Where(job => isChosen(job.Job)).Select(job => job.Time);
        foreach (var time in times.OfType<string>().Distinct())
        {
            await _timers.RequireValidAsync(Node, time, cancellation).ConfigureAwait(false);
        }

        var wanted = ReadSchedules.FilesOf(_deployment, _host, _timers, ModuleRun.OfThisSession(_deployment.Topology));
        return With(wanted.Zip(_files, (file, old) => _timers.Compared(file, old.Found)), isChosen, installs: true);
    }

    /// <summary>Tries the wanted jobs in their own environment, and says why one would fail.</summary>
    public Task<IReadOnlyList<string>> TryAsync(CancellationToken cancellation) =>
        new JobTrial(_deployment, _host, [.. Jobs.Select(job => job.Job).Where(IsWanted)])
        {
            Replaced = [.. Touched.Select(job => job.Job)],
        }.RunAsync(cancellation);

    /// <summary>The same schedule, to be removed.</summary>
    /// <param name="isChosen">Whether to remove a job. The others stay, with the program that all share.</param>
    public HostSchedule ToRemove(Func<DrScheduledJob, bool> isChosen)
    {
        var isShared = _files.Any(file => file is { Job: { } job, Found: not null } && !isChosen(job));
        var removed = _files.Where(file => file.Job is not null || !isShared);
        return With(removed.Select(file => file with { Text = null }), isChosen, installs: false);
    }

    /// <summary>Makes the changes, and reads the result.</summary>
    /// <exception cref="DrException"><c>RunHoldsNode</c>, and those of <see cref="NodeFiles"/>.</exception>
    public async Task<IReadOnlyList<DrSchedule>> RunAsync(ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        if (_timers is TaskTimers tasks)
        {
            tasks.Apply(_files, [.. Touched.Select(job => job.Job)]);
        }
        else
        {
            await ApplyOnNodeAsync(permit, cancellation).ConfigureAwait(false);
        }

        if (!_host.IsManagement && _files.Any(file => file.Text is not null))
        {
            await RecordKeptSets.RunAsync(_deployment, marked: null, permit, cancellation).ConfigureAwait(false);
        }

        var now = await ReadSchedules.OfHostAsync(_deployment, _host, cancellation).ConfigureAwait(false);
        return [.. now.Jobs.Where(job => Jobs.Any(own => own.Job == job.Job))];
    }

    /// <summary>Runs an installed job now, waits for its end, and reads the result.</summary>
    /// <exception cref="DrException"><c>ScheduledJobMissing</c>, and those of <see cref="INode"/>.</exception>
    public async Task<DrSchedule> RunJobAsync(DrScheduledJob job, ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        if (_timers is TaskTimers tasks)
        {
            await tasks.RunAsync(job, cancellation).ConfigureAwait(false);
        }
        else
        {
            // The job takes the node's lock itself, as it does at its time.
            var node = await _deployment.Nodes.ChangingAsync(Node, permit, cancellation).ConfigureAwait(false);
            var command = _timers.RunCommand(job, new JobPrograms(_deployment).PathOn(_host));
            await node.RunAsync(command with { User = "root", TimeLimit = JobTimers.LongestRun }, cancellation)
                .ConfigureAwait(false);
        }

        var now = await ReadSchedules.OfHostAsync(_deployment, _host, cancellation).ConfigureAwait(false);
        return now.Jobs.FirstOrDefault(one => one.Job == job)
            ?? throw ScheduledJobErrors.ScheduledJobMissing(Node.Name, [job]);
    }

    private async Task ApplyOnNodeAsync(ChangePermit permit, CancellationToken cancellation)
    {
        var changing = await _deployment.Nodes.ChangingAsync(Node, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation).ConfigureAwait(false);
        var touched = Touched;
        var removed = _files.Where(file => file is { Text: null, Found: not null }).ToList();
        await _timers.StopAsync(node, [.. touched.Where(IsThere).Select(job => job.Job)], cancellation)
            .ConfigureAwait(false);
        if (removed.Count > 0)
        {
            var logs = removed.Select(file => file.Job).OfType<DrScheduledJob>().Distinct()
                .Select(job => JobRun.LogOf(_timers.Unit(job)));
            await node.RunAsync(AsOwner.Remove([.. removed.Select(file => file.Path), .. logs]), cancellation)
                .ConfigureAwait(false);
        }

        await WriteAsync(node, cancellation).ConfigureAwait(false);
        await _timers.StartAsync(node, [.. touched.Select(job => job.Job).Where(IsWanted)], cancellation)
            .ConfigureAwait(false);
    }

    private HostSchedule With(IEnumerable<HostFile> files, Func<DrScheduledJob, bool> isChosen, bool installs) => new(
        _deployment,
        _host,
        [.. files.Where(file => file.Job is not { } job || isChosen(job))],
        _timers,
        [.. Jobs.Where(job => isChosen(job.Job))])
    {
        Conflict = Conflict,
        InstallsRetention = installs && !_host.IsManagement,
    };

    private bool IsWanted(DrScheduledJob job) => _files.Any(file => file.Job == job && file.Text is not null);

    private bool IsThere(DrSchedule job) => _files.Any(file => file.Job == job.Job && file.Found is not null);

    private async Task WriteAsync(SharedNode node, CancellationToken cancellation)
    {
        foreach (var file in _files.Where(file => !file.IsRight && file.Text is not null))
        {
            var folder = AsOwner.FolderOf(file.Path);
            await node.RunAsync(AsOwner.MakeFolder(folder, "root", "0755"), cancellation).ConfigureAwait(false);
            var content = Encoding.UTF8.GetBytes(file.Text!);
            await NodeFiles.WriteAsync(node, file.Path, content, file.Attributes, cancellation).ConfigureAwait(false);
        }
    }
}
