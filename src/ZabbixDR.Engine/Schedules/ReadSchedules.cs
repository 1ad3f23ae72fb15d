using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Schedules;

/// <summary>Compares the jobs that hosts have with those that they should have. Changes nothing.</summary>
public static class ReadSchedules
{
    /// <summary>Whether the deployment's name can be part of a unit's name. Otherwise it has no jobs.</summary>
    public static bool CanHaveJobs(DrTopology topology) => UnitName.IsPart(topology.Name);

    /// <summary>
    /// Reads the schedules of the hosts among some nodes. A host has several if it is both a node and this machine.
    /// </summary>
    /// <exception cref="DrException"><c>DeploymentNameUnfit</c>.</exception>
    public static IAsyncEnumerable<NodeOutcome<IReadOnlyList<HostSchedule>>> OfNodesAsync(
        DeploymentSession deployment, IEnumerable<INode> nodes, CancellationToken cancellation)
    {
        if (!CanHaveJobs(deployment.Topology))
        {
            throw DeploymentNameUnfit(deployment.Topology);
        }

        return nodes.ForEachAsync(ReadNodeAsync, NodeFanOut.DefaultThrottleLimit, cancellation);

        async Task<IReadOnlyList<HostSchedule>> ReadNodeAsync(INode node, CancellationToken stop)
        {
            var schedules = new List<HostSchedule>();
            foreach (var host in ScheduledHost.On(deployment, node))
            {
                schedules.Add(await OfHostAsync(deployment, host, stop).ConfigureAwait(false));
            }

            return schedules;
        }
    }

    /// <summary>Refuses nodes that can have no job.</summary>
    /// <exception cref="DrException"><c>NodeWithoutJobs</c>.</exception>
    public static void RequireJobs(DeploymentSession deployment, IEnumerable<INode> nodes)
    {
        bool HasJobs(INode node) => ScheduledHost.On(deployment, node).Any();

        // This machine may be a node of the topology under the same name, reached over the network.
        var idle = nodes.GroupBy(node => node.Name).FirstOrDefault(host => !host.Any(HasJobs));
        if (idle is not null)
        {
            var others = deployment.Nodes.All.Union([deployment.Nodes.Here]).Where(HasJobs);
            throw NodeWithoutJobs(deployment, idle.First(), others);
        }
    }

    /// <summary>Reads the schedules of all nodes and of this machine.</summary>
    /// <exception cref="DrException"><c>DeploymentNameUnfit</c>.</exception>
    internal static async Task<DeploymentSchedule> OfAllAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var nodes = deployment.Nodes.All.Union([deployment.Nodes.Here]);
        var (hosts, failures) = (new List<HostSchedule>(), new List<DrException>());
        await foreach (var outcome in OfNodesAsync(deployment, nodes, cancellation).ConfigureAwait(false))
        {
            hosts.AddRange(outcome.Value ?? []);
            failures.AddRange(outcome.Failure is { } failure ? [failure] : []);
        }

        return new DeploymentSchedule([.. hosts.SelectMany(host => host.Jobs)], failures)
        {
            Conflict = hosts.Find(host => host is { IsRight: false, Conflict: not null })?.Conflict,
        };
    }

    internal static async Task<HostSchedule> OfHostAsync(
        DeploymentSession deployment, ScheduledHost host, CancellationToken cancellation)
    {
        var node = host.Node;
        var timers = await JobTimers.OnAsync(host, deployment.Topology.Name, cancellation).ConfigureAwait(false);
        var files = new List<HostFile>();
        foreach (var file in FilesOf(deployment, host, timers, ModuleRun.OfThisSession(deployment.Topology)))
        {
            var text = await timers.ReadFileAsync(node, file, cancellation).ConfigureAwait(false);
            files.Add(timers.Compared(file, text));
        }

        var installed = files.Select(file => ModuleRun.Read(file.Found)).FirstOrDefault(run => run is not null);
        var conflict = installed is null ? null : NameConflict.Find(deployment.Topology, installed);
        if (conflict is not null)
        {
            files = files.ConvertAll(file => file with { Found = null });
        }
        else if (installed is not null)
        {
            var asInstalled = FilesOf(deployment, host, timers, installed);
            files = [.. asInstalled.Zip(files, (file, old) => timers.Compared(file, old.Found))];
        }

        var missing = installed is null ? null : JobFiles.Missing(installed);
        var tooOld = installed is null ? null : JobPowerShell.TooOld(installed);
        var lacksHome = timers is SystemdTimers && installed?.User == "root"
            && files[0].Found?.Contains("\nHOME=", StringComparison.Ordinal) is false;
        var found = host.Jobs.Where(time => files.Exists(file => file.Job == time.Job && file.Found is not null));
        var states = await timers.ReadAsync(node, [.. found], cancellation).ConfigureAwait(false);
        var runs = await timers.ReadRunsAsync(node, host.Jobs, cancellation).ConfigureAwait(false);
        var jobs = host.Jobs.Zip(runs, (time, run) => Describe(time, conflict is null ? run : null));
        return new HostSchedule(deployment, host, files, timers, [.. jobs.OfType<DrSchedule>()])
        {
            Conflict = conflict,
        };

        DrSchedule? Describe(JobTime time, JobRun? run)
        {
            var own = files.Where(file => file.Job is null || file.Job == time.Job).ToList();
            var state = states.GetValueOrDefault(time.Job);
            if (time.Time is null && state is null)
            {
                return null;
            }

            run = state?.Correct(run) ?? run;
            List<string> lacking = state is { IsActive: true } ? [.. missing?[time.Job] ?? []] : [];
            var reason = lacking.Count > 0 ? $"the job cannot run without {string.Join(", ", lacking)}" : tooOld;
            var isBroken = reason is not null && state is { IsActive: true };
            return new DrSchedule
            {
                Node = node.Name,
                Job = time.Job,
                Schedule = time.Time,
                State = isBroken ? DrScheduleState.Broken : StateOf(own, state),
                BrokenReason = isBroken ? reason : null,
                MissingFiles = lacking,
                LacksHome = lacksHome && state is not null,
                Unit = timers.Unit(time.Job),
                LastRun = run?.Started,
                LastResult = run?.Result,
                ExitCode = run?.ExitCode,
                Message = run?.Message,
                NextRun = state?.NextRun,
            };
        }
    }

    internal static List<HostFile> FilesOf(
        DeploymentSession deployment, ScheduledHost host, JobTimers timers, ModuleRun run)
    {
        var programs = new JobPrograms(deployment);
        var isWanted = host.Jobs.Any(job => job.Time is not null);
        return
        [
            .. timers.Programs(programs, host, run)
                .Select(file => file with { Text = isWanted ? HostFile.WithChecksum(file.Text!) : null }),
            .. host.Jobs.SelectMany(time => timers.Of(time, programs.PathOn(host), run)),
        ];
    }

    private static DrScheduleState StateOf(List<HostFile> files, TimerState? timer) => timer switch
    {
        null => DrScheduleState.Missing,
        _ when !files.TrueForAll(file => file.IsRight || file.IsUneditedProgram) => DrScheduleState.Changed,
        { IsActive: false } => DrScheduleState.Stopped,
        _ when !files.TrueForAll(file => file.IsRight) => DrScheduleState.Outdated,
        _ => DrScheduleState.Installed,
    };

    /// <error>The node has no scheduled jobs.</error>
    private static DrException NodeWithoutJobs(
        DeploymentSession deployment, INode idle, IEnumerable<INode> others) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        idle.Name,
        "Looking for scheduled jobs",
        "this node has none",
        $"These hosts have jobs: {string.Join(", ", others.Select(node => node.Name))}. Jobs that "
            + $"need the module run on the machine where you install them, currently {deployment.Nodes.Here.Name}.");

    /// <error>The deployment's name cannot be part of a systemd unit's name.</error>
    private static DrException DeploymentNameUnfit(DrTopology topology) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Naming the units of the deployment '{topology.Name}'",
        "the name cannot be a part of a unit's name",
        $"In {topology.Path}, use a name of letters, digits, '.', '_' and '-' that begins with a letter or digit, and "
            + "has at most 100 characters.");
}
