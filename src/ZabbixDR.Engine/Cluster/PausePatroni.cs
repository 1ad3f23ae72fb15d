using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// Turns Patroni's maintenance mode on or off, and waits until every member has seen it. In maintenance mode there is
/// no automatic failover.
/// </summary>
public sealed class PausePatroni
{
    private readonly DeploymentSession _deployment;
    private readonly PatroniCluster _cluster;
    private readonly bool _paused;

    private PausePatroni(DeploymentSession deployment, PatroniCluster cluster, bool paused)
    {
        _deployment = deployment;
        _cluster = cluster;
        _paused = paused;
    }

    /// <summary>The cluster before the change.</summary>
    public PatroniCluster Cluster => _cluster;

    /// <summary>True where the cluster is in the desired mode already.</summary>
    public bool IsDone => _cluster.Paused == _paused;

    /// <summary>Reads the cluster's current mode. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// Those of <see cref="Patroni.PatroniClient.GetClusterAsync"/>; <c>ClusterUnread</c>.
    /// </exception>
    public static async Task<PausePatroni> PrepareAsync(
        DeploymentSession deployment, bool paused, CancellationToken cancellation)
    {
        var cluster = await deployment.Patroni.GetClusterAsync(cancellation).ConfigureAwait(false);
        return cluster.AnsweredBy is null
            ? throw ClusterUnread(cluster)
            : new PausePatroni(deployment, cluster, paused);
    }

    /// <summary>Sets the mode, and waits until every member that answered reports that it has seen it.</summary>
    /// <exception cref="DrException">
    /// Those of <see cref="Patroni.PatroniChanges"/>; <c>PauseUnseen</c>; <c>RunHoldsNode</c>.
    /// </exception>
    public async Task<PatroniCluster> RunAsync(
        ChangePermit permit, IProgress<OperationProgress> progress, CancellationToken cancellation)
    {
        // Each member reads the DCS once in loop_wait. The rest allows for a write to the DCS and a slow answer.
        var limit = (2 * (_cluster.LoopWait ?? TimeSpan.FromSeconds(10))) + TimeSpan.FromSeconds(20);
        var targets = _cluster.Members.Where(member => member.IsAnswering)
            .Select(member => PatroniTarget.Of(_deployment, _cluster, member.Name)).ToList();
        var nodes = targets.Select(target => target.Node)
            .OrderByDescending(node => node.Name == _cluster.AnsweredBy).ToList();
        var work = await PatroniWork.BeginAsync(_deployment, nodes, permit, 2 * limit, cancellation)
            .ConfigureAwait(false);
        await using (work.ConfigureAwait(false))
        {
            var patch = new JsonObject { ["pause"] = _paused ? true : null };
            await work.Changes.PatchConfigurationAsync(patch, cancellation).ConfigureAwait(false);
            var seen = await Task.WhenAll(targets.Select(target => PatroniTarget.UntilAsync(
                _deployment.Patroni,
                target.Node,
                status => Task.FromResult(status.Paused == _paused),
                limit,
                state => progress.Report(new OperationProgress(state)),
                cancellation))).ConfigureAwait(false);
            var unaware = targets.Where((_, index) => seen[index] is null)
                .Select(target => target.Member.Name).ToList();
            return unaware.Count == 0
                ? await _deployment.Patroni.GetClusterAsync(cancellation).ConfigureAwait(false)
                : throw PauseUnseen(unaware, limit);
        }
    }

    /// <error>No Patroni member can read the DCS.</error>
    private static DrException ClusterUnread(PatroniCluster cluster) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Reading the cluster {cluster.Scope}",
        $"no member can read the DCS ({cluster.Reason})",
        "Patroni stores the mode in the DCS: wait until Test-EtcdEndpoint shows etcd healthy.");

    /// <error>A member did not report the pause or the resume in time.</error>
    private DrException PauseUnseen(IEnumerable<string> unaware, TimeSpan limit) => DrException.Of(
        DrErrorKind.Timeout,
        null,
        _paused ? "Pausing the cluster" : "Resuming the cluster",
        $"the mode is set, but {string.Join(", ", unaware)} did not report it within {limit.TotalSeconds:0} s",
        (_paused ? "A member that has not seen the pause may still fail over. " : "")
        + "Check with Get-PatroniCluster and Test-EtcdEndpoint why the member cannot read the DCS.");
}
