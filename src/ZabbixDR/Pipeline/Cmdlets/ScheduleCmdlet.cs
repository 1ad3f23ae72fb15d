using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that changes the schedules of hosts, one after the other.</summary>
public abstract class ScheduleCmdlet : NodesCmdlet
{
    private readonly HashSet<(string Node, DrScheduledJob Job)> _piped = [];
    private readonly List<(string? Node, string Text)> _warnings = [];

    /// <summary>
    /// Names of the nodes. Wildcards are permitted. Default: all nodes on which the command can work.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ParameterSetName = "Node")]
    [TargetName(TargetKind.Node, LeavesOthers = true)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [SupportsWildcards]
    [Alias("Name")]
    [ValidateNotNullOrEmpty]
    public string[]? Node { get; set; }

    /// <summary>Jobs from Get-DrSchedule. The command works on these jobs and no others.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = "Job")]
    [ValidateNotNullOrEmpty]
    [Deserialized(typeof(DrSchedule))]
    public DrSchedule[] InputObject { get; set; } = [];

    /// <inheritdoc/>
    protected sealed override string[]? Given =>
        InputObject.Length > 0 ? [.. InputObject.Select(job => job.Node)] : Node;

    /// <summary>Whether the user has given jobs, not nodes.</summary>
    protected bool HasPipedJobs => _piped.Count > 0;

    /// <summary>Whether -WhatIf or its preference variable is set.</summary>
    protected bool IsWhatIf => LanguagePrimitives.IsTrue(
        MyInvocation.BoundParameters.GetValueOrDefault("WhatIf") ?? GetVariableValue("WhatIfPreference"));

    /// <summary>Ends the command before it changes any node.</summary>
    protected sealed override void TellUnknown(DrException failure) => throw failure;

    /// <inheritdoc/>
    protected sealed override Task ProcessAsync(CancellationToken cancellation)
    {
        _piped.UnionWith(InputObject.Select(job => (job.Node, job.Job)));
        return base.ProcessAsync(cancellation);
    }

    /// <inheritdoc/>
    protected sealed override async Task EndAsync(CancellationToken cancellation)
    {
        var hosts = ChosenHosts();
        ReadSchedules.RequireJobs(
            Deployment, hosts.Where(host => Names.Literals.Contains(host.Name, StringComparer.OrdinalIgnoreCase)));
        List<(HostSchedule? Schedule, DrException? Failure)> prepared = [];
        await foreach (var outcome in ReadSchedules.OfNodesAsync(Deployment, hosts, cancellation))
        {
            if (outcome.Failure is not null)
            {
                prepared.Add((null, outcome.Failure));
            }

            foreach (var schedule in outcome.Value ?? [])
            {
                prepared.Add(await DrException.TryAsync(() => PrepareAsync(schedule, cancellation)));
            }
        }

        WriteHostWarnings();
        if (!await ConfirmAsync([.. prepared.Select(one => one.Schedule).OfType<HostSchedule>()], cancellation))
        {
            return;
        }

        foreach (var one in prepared)
        {
            try
            {
                await WorkAsync(one.Schedule ?? throw one.Failure!, cancellation);
            }
            catch (DrException failure) when (failure.Node is not null)
            {
                WriteFailure(failure);
            }
        }

        await FinishAsync(hosts, cancellation);
    }

    /// <summary>Returns the schedule to work on. Runs for all hosts before the first one is changed.</summary>
    protected virtual Task<HostSchedule> PrepareAsync(HostSchedule schedule, CancellationToken cancellation) =>
        Task.FromResult(schedule);

    /// <summary>Asks what concerns all hosts, before the first one is changed. False ends the command.</summary>
    protected virtual Task<bool> ConfirmAsync(IReadOnlyList<HostSchedule> schedules, CancellationToken cancellation) =>
        Task.FromResult(true);

    /// <summary>Holds warnings back for <see cref="WriteHostWarnings"/>, since other hosts may have the same.</summary>
    protected void AddHostWarnings(string host, params IEnumerable<string> warnings) =>
        _warnings.AddRange(warnings.Select(warning => ((string?)host, warning)));

    /// <summary>Writes each warning that was held back, once for all its hosts.</summary>
    protected void WriteHostWarnings()
    {
        NameList.Merge(_warnings).ToList().ForEach(WriteWarning);
        _warnings.Clear();
    }

    /// <summary>Runs after the schedules of all hosts.</summary>
    protected virtual Task FinishAsync(IReadOnlyList<INode> hosts, CancellationToken cancellation) =>
        Task.CompletedTask;

    /// <summary>Changes the schedule of one host.</summary>
    protected abstract Task WorkAsync(HostSchedule schedule, CancellationToken cancellation);

    /// <summary>Tells whether to change a job of a host: one that was piped, or any.</summary>
    protected Func<DrScheduledJob, bool> ChosenOn(HostSchedule schedule)
    {
        ArgumentNullException.ThrowIfNull(schedule);
        return job => !HasPipedJobs || _piped.Contains((schedule.Node.Name, job));
    }

    /// <summary>The changes, one a line, for the question to the user.</summary>
    protected string ActionOf(string title, HostSchedule schedule)
    {
        ArgumentNullException.ThrowIfNull(schedule);
        foreach (var (path, text) in schedule.Written)
        {
            WriteVerbose($"{schedule.Node.Name}:{path}\n{text}");
        }

        return title + string.Concat(schedule.Changes.Select(change => $"\n  {change}")) + "\n";
    }
}
