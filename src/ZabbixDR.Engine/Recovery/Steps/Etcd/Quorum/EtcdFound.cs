using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>The state of etcd before its repair.</summary>
/// <param name="Nodes">The topology's nodes with the role etcd.</param>
/// <param name="Endpoints">Their members, as seen from this machine.</param>
internal sealed record EtcdFound(EtcdNodeFound[] Nodes, EtcdEndpoint[] Endpoints)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(15);

    /// <summary>Whether a member has proven that there is a quorum.</summary>
    public bool HasQuorum => Array.Exists(Endpoints, QuorumRules.IsProvenBy);

    /// <summary>Reads the state. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>LockHeld</c> by an unfinished run; a node refuses our login, or a command there failed.
    /// </exception>
    public static async Task<EtcdFound> ReadAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation)
    {
        // All at the same time, since each waits for the nodes that are off.
        var nodes = deployment.Nodes.With(NodeRole.Etcd);
        var finding = Task.WhenAll(nodes.Select(node => EtcdNodeFound.LookAsync(deployment, node, run, cancellation)));
        var looking = LookUntilSettledAsync(deployment, cancellation);
        await NodeLock.RequireFreeAsync(nodes, cancellation).ConfigureAwait(false);
        await Task.WhenAll(finding, looking).ConfigureAwait(false);
        return new EtcdFound(await finding.ConfigureAwait(false), await looking.ConfigureAwait(false));
    }

    // A member that lost its majority still knows a leader for an election timeout, which is a second by default.
    private static async Task<EtcdEndpoint[]> LookUntilSettledAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var looking = deployment.Nodes.With(NodeRole.Etcd).Select(node => LookAsync(node.Name));
        var endpoints = await Task.WhenAll(looking).ConfigureAwait(false);

        // The time counts from here: the first answers may be old once the members that are off have timed out.
        for (var clock = ElapsedTimer.StartNew(); IsUnsettled() && clock.Elapsed < s_settling;)
        {
            await Clock.DelayAsync(s_pause, cancellation).ConfigureAwait(false);
            var again = endpoints.Select(one => one.Version is null ? Task.FromResult(one) : LookAsync(one.Name));
            endpoints = await Task.WhenAll(again).ConfigureAwait(false);
        }

        return endpoints;

        Task<EtcdEndpoint> LookAsync(string member) => deployment.Etcd.LookAsync(member, cancellation);

        bool IsUnsettled() =>
            Array.Exists(endpoints, one => one.HasLeader is true) && !Array.Exists(endpoints, QuorumRules.IsProvenBy);
    }
}
