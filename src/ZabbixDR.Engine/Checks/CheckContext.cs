using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Checks.Management;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Engine.Checks;

/// <summary>What the checks of one run share. Facts that several checks need are read only once.</summary>
internal sealed class CheckContext
{
    private readonly List<DrCheck> _results = [];
    private readonly Lazy<Task<DeploymentState>> _state;
    private readonly Lazy<Task<StanzaContent>> _backups;
    private readonly Lazy<Task<RecoveryWindows>> _windows;
    private readonly Lazy<Task<PatroniCluster>> _cluster;
    private readonly Lazy<Task<PrimaryNode>> _primary;
    private readonly Lazy<Task<EtcdEndpoint[]>> _etcd;
    private readonly Lazy<Task<(IReadOnlyList<DrSchedule>, IReadOnlyList<DrException>)>> _schedules;
    private readonly Lazy<Task<ManagementRecord?>> _record;

    /// <summary>Prepares the run. Reads nothing yet.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="thresholds">The limits.</param>
    /// <param name="cancellation">Ends the whole run. The limit of one check ends only its own wait.</param>
    public CheckContext(DeploymentSession deployment, CheckThresholds thresholds, CancellationToken cancellation)
    {
        Deployment = deployment;
        Thresholds = thresholds;

        // Shorter than a check's limit: then the answers that came are not lost with those that did not.
        _state = new(() => ReadDeployment.RunAsync(deployment, thresholds.TimeLimit / 2, cancellation));
        _backups = new(() => ReadBackups.FromAnyNodeAsync(
            deployment, null, PgBackRestClient.DefaultTimeLimit, cancellation));
        _windows = new(() => ReadRecoveryWindows.RunAsync(deployment, null, thresholds.TimeLimit, cancellation));
        _cluster = new(() => deployment.Patroni.GetClusterAsync(cancellation));
        _primary = new(() => FindPrimary.RunAsync(deployment, cancellation));
        _etcd = new(() => Task.WhenAll(deployment.Topology.NodesWith(NodeRole.Etcd)
            .Select(member => deployment.Etcd.LookAsync(member.Name, cancellation))));
        _schedules = new(() => HostSchedule.ReadAllAsync(deployment, cancellation));
        _record = new(() => ManagementRecord.ReadAsync(deployment, cancellation));
    }

    public DeploymentSession Deployment { get; }

    public CheckThresholds Thresholds { get; }

    /// <summary>The time at the start of the run.</summary>
    public DateTimeOffset Now { get; } = Clock.Now;

    /// <summary>The nodes with a PostgreSQL server.</summary>
    public IReadOnlyList<INode> Servers => Deployment.Nodes.With(NodeRole.Postgres);

    /// <summary>The nodes that access such a repository directly.</summary>
    public IReadOnlyList<INode> NodesWith(Func<RepositorySettings, bool> isSuch) =>
    [
        .. RepositoryHost.AllWithPgBackRest(Deployment)
            .Where(node => RepositoryHost.ReachedBy(Deployment.Topology, node.Definition).Any(isSuch)),
    ];

    /// <summary>Keeps results, so that later checks can name their cause.</summary>
    public void Add(IEnumerable<DrCheck> results) => _results.AddRange(results);

    /// <summary>The id of the first fault on a node that another check found; null if there is none.</summary>
    /// <param name="node">The node.</param>
    /// <param name="checks">The ids of the checks whose faults can be the cause.</param>
    public string? CauseOn(string node, params string[] checks)
    {
        var faults = _results.Where(result => result.Status == CheckStatus.Fail && result.Node == node);
        return faults.Select(fault => fault.Id).FirstOrDefault(id => checks.Contains(id.Split('.')[0]));
    }

    /// <summary>The state of the whole deployment.</summary>
    public Task<DeploymentState> StateAsync(CancellationToken cancellation) => _state.Value.WaitAsync(cancellation);

    /// <summary>The content of the repositories.</summary>
    public Task<StanzaContent> BackupsAsync(CancellationToken cancellation) => _backups.Value.WaitAsync(cancellation);

    /// <summary>The times to which the repositories can restore.</summary>
    public Task<RecoveryWindows> WindowsAsync(CancellationToken cancellation) => _windows.Value.WaitAsync(cancellation);

    /// <summary>The Patroni cluster.</summary>
    public Task<PatroniCluster> ClusterAsync(CancellationToken cancellation) => _cluster.Value.WaitAsync(cancellation);

    /// <summary>The etcd members.</summary>
    public Task<EtcdEndpoint[]> EtcdAsync(CancellationToken cancellation) => _etcd.Value.WaitAsync(cancellation);

    /// <summary>The scheduled jobs of all hosts, and the failures of those that could not be read.</summary>
    public Task<(IReadOnlyList<DrSchedule> Jobs, IReadOnlyList<DrException> Failures)> SchedulesAsync(
        CancellationToken cancellation) => _schedules.Value.WaitAsync(cancellation);

    /// <summary>What the management host has left on the nodes; null if there is nothing.</summary>
    public Task<ManagementRecord?> RecordAsync(CancellationToken cancellation) => _record.Value.WaitAsync(cancellation);

    /// <summary>The running primary.</summary>
    public Task<PrimaryNode> PrimaryAsync(CancellationToken cancellation) => _primary.Value.WaitAsync(cancellation);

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
}
