using ZabbixDR.Engine.Checks.Management;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Engine.Checks;

/// <summary>What the checks of one run share: the state, and the further facts that several of them need.</summary>
internal sealed class CheckContext
{
    private readonly List<DrCheck> _results = [];
    private readonly ElapsedTimer _elapsed = ElapsedTimer.StartNew();
    private readonly Lazy<Task<DeploymentState>> _state;
    private readonly Lazy<Task<RecoveryWindows>> _windows;
    private readonly Lazy<Task<IReadOnlyList<RepositoryView>>> _views;
    private readonly Lazy<Task<DeploymentSchedule>> _schedules;
    private readonly Lazy<Task<ManagementRecord?>> _record;

    /// <summary>Prepares the run. Reads nothing yet.</summary>
    /// <param name="thresholds">The limits.</param>
    /// <param name="cancellation">Ends the whole run. The limit of one check ends only its own wait.</param>
    public CheckContext(DeploymentSession deployment, CheckThresholds thresholds, CancellationToken cancellation)
    {
        Deployment = deployment;
        Thresholds = thresholds;

        // Shorter than a check's limit: then the answers that came are not lost with those that did not.
        StateTimeLimit = thresholds.TimeLimit / 2;
        _state = new(() => KnownState is { } known ? Task.FromResult(known) : ReadStateAsync(cancellation));
        _views = new(() => ReadRepositoryViews.RunAsync(deployment, Servers, TimeLeft / 2, cancellation));
        _windows = new(() => ReadRecoveryWindows.RunAsync(deployment, null, thresholds.TimeLimit, cancellation));
        _schedules = new(() => ReadSchedules.OfAllAsync(deployment, cancellation));
        _record = new(() => ManagementRecord.ReadAsync(deployment, cancellation));
    }

    public DeploymentSession Deployment { get; }

    public CheckThresholds Thresholds { get; }

    /// <summary>The parts of the state that the run reads, once.</summary>
    public StateParts Parts { get; init; }

    /// <summary>A state that the caller has read, in place of a new reading.</summary>
    public DeploymentState? KnownState { get; set; }

    public TimeSpan StateTimeLimit { get; init; }

    /// <summary>The time at the start of the run.</summary>
    public DateTimeOffset Now { get; } = Clock.Now;

    /// <summary>The nodes with a PostgreSQL server.</summary>
    public IReadOnlyList<INode> Servers => Deployment.Nodes.With(NodeRole.Postgres);

    // A node's question ends before its check does, so that a node that hangs does not take the others' rows along.
    private TimeSpan TimeLeft => new[] { (Thresholds.TimeLimit * 0.9) - _elapsed.Elapsed, TimeSpan.Zero }.Max();

    /// <summary>The nodes that access such a repository directly.</summary>
    public IReadOnlyList<INode> NodesWith(Func<RepositorySettings, bool> isSuch) =>
    [
        .. RepositoryHost.AllWithPgBackRest(Deployment)
            .Where(node => RepositoryHost.ReachedBy(Deployment.Topology, node.Definition).Any(isSuch)),
    ];

    /// <summary>The nodes whose PostgreSQL has answered. <see cref="Unexamined.Servers"/> reports the others.</summary>
    public IEnumerable<INode> AnsweringServers(DeploymentState state) =>
        state.Servers.Where(server => server.Facts.Value is not null).Select(one => Deployment.Nodes.Get(one.Name));

    /// <summary>The etcd members that have answered. <see cref="Unexamined.EtcdMembers"/> reports the others.</summary>
    public IEnumerable<INode> AnsweringEtcdMembers(DeploymentState state) =>
        state.Readings.Etcd.Where(one => one.Endpoint.Version is not null)
            .Select(one => Deployment.Nodes.Get(one.Name));

    /// <summary>Keeps results, so that later checks can name their cause.</summary>
    public void Add(IEnumerable<DrCheck> results) => _results.AddRange(results);

    /// <summary>The id of the first fault on a node that another check found; null if there is none.</summary>
    /// <param name="checks">The ids of the checks whose faults can be the cause.</param>
    public string? CauseOn(string node, params string[] checks)
    {
        var faults = _results.Where(result => result.Status == CheckStatus.Fail && result.Node == node);
        return faults.Select(fault => fault.Id).FirstOrDefault(id => checks.Contains(id.Split('.')[0]));
    }

    /// <summary>The state. A check that needs no part of it does not wait for the parts of the others.</summary>
    public Task<DeploymentState> StateAsync(StateParts needed, CancellationToken cancellation) =>
        needed == StateParts.None
            ? Task.FromResult(new DeploymentState(new Readings(Deployment.Topology, Now) { Parts = needed }))
            : _state.Value.WaitAsync(cancellation);

    /// <summary>The times to which the repositories can restore.</summary>
    public Task<RecoveryWindows> WindowsAsync(CancellationToken cancellation) => _windows.Value.WaitAsync(cancellation);

    /// <summary>The repositories as each server sees them.</summary>
    public Task<IReadOnlyList<RepositoryView>> RepositoryViewsAsync(CancellationToken cancellation) =>
        _views.Value.WaitAsync(cancellation);

    /// <summary>The scheduled jobs of all hosts, and the failures of those that could not be read.</summary>
    public Task<DeploymentSchedule> SchedulesAsync(CancellationToken cancellation) =>
        _schedules.Value.WaitAsync(cancellation);

    /// <summary>What the management host has left on the nodes; null if there is nothing.</summary>
    public Task<ManagementRecord?> RecordAsync(CancellationToken cancellation) => _record.Value.WaitAsync(cancellation);

    /// <summary>Asks several nodes in parallel. A node that fails or hangs hides no other answer.</summary>
    public async Task<IReadOnlyList<NodeAnswer<T>>> ReadEachAsync<T>(
        IEnumerable<INode> nodes, Func<INode, CancellationToken, Task<T>> read, CancellationToken cancellation)
        where T : class
    {
        using var deadline = new Deadline(TimeLeft, cancellation);
        return await Task.WhenAll(nodes.Select(AskAsync)).ConfigureAwait(false);

        async Task<NodeAnswer<T>> AskAsync(INode node)
        {
            var (value, failure) = await deadline.AskAsync(node.Name, "Checking the node", stop => read(node, stop))
                .ConfigureAwait(false);
            return new NodeAnswer<T>(node.Name, value, failure);
        }
    }

    /// <summary>
    /// Checks several nodes in parallel. The results have the order of the nodes. A node that fails is an Error and
    /// hides no other result.
    /// </summary>
    public static async Task<IReadOnlyList<DrCheck>> OnEachAsync(
        IEnumerable<INode> nodes,
        Func<INode, CancellationToken, Task<IReadOnlyList<DrCheck>>> check,
        CancellationToken cancellation)
    {
        var results = new List<DrCheck>();
        var outcomes = nodes.ForEachAsync(check, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            results.AddRange(outcome.Value ?? [Verdict.Unknown(outcome.Failure!) with { Node = outcome.Node.Name }]);
        }

        return results;
    }

    private async Task<DeploymentState> ReadStateAsync(CancellationToken cancellation)
    {
        var state = await ReadAsync().ConfigureAwait(false);
        return await LastingLag.ConfirmAsync(state, ReadAsync, cancellation).ConfigureAwait(false);

        Task<DeploymentState> ReadAsync() => ReadDeployment.PartsAsync(Deployment, Parts, StateTimeLimit, cancellation);
    }
}
