using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>The state of a node with the role etcd, for the repair of the quorum.</summary>
/// <param name="Answers">Whether the node can be reached.</param>
/// <param name="Unit">etcd's unit; null if the node has none or does not answer.</param>
/// <param name="Member">How etcd is started there; null if that cannot be read.</param>
/// <param name="Obstacle">Why the member cannot be brought back; null if it can.</param>
internal sealed record EtcdHost(INode Node, bool Answers, string? Unit, MemberToRejoin? Member, string? Obstacle)
{
    /// <summary>The node's name.</summary>
    public string Name => Node.Name;

    /// <summary>Why the node does not answer. It may be on even so.</summary>
    public DrException? Failure { get; init; }

    /// <summary>Reads all nodes with the role etcd.</summary>
    /// <exception cref="DrException"><c>LockHeld</c> by an unfinished run, and as for one node.</exception>
    public static async Task<EtcdHost[]> ReadAllAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation)
    {
        // At the same time, since both wait for the nodes that are off.
        var nodes = deployment.Nodes.With(NodeRole.Etcd);
        var hosts = Task.WhenAll(nodes.Select(node => ReadAsync(deployment, node, run, cancellation)));
        await Task.WhenAll(NodeLock.RequireFreeAsync(nodes, cancellation), hosts).ConfigureAwait(false);
        return await hosts.ConfigureAwait(false);
    }

    /// <summary>
    /// Reads the state of a node. A node that cannot be reached is a result. A node that refuses our login is an error.
    /// </summary>
    /// <exception cref="DrException">The node refuses our login, or a command there failed.</exception>
    public static async Task<EtcdHost> ReadAsync(
        DeploymentSession deployment, INode node, string run, CancellationToken cancellation)
    {
        Topology.PlatformLayout layout;
        try
        {
            layout = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Kind is DrErrorKind.Unreachable or DrErrorKind.Timeout)
        {
            return new EtcdHost(node, Answers: false, null, null, "it does not answer") { Failure = failure };
        }

        var unit = new Topology.NodePaths(deployment.Topology, layout).EtcdUnit;
        var shown = await UnitProperties.ReadAsync(node, unit, "LoadState", cancellation).ConfigureAwait(false);
        if (shown["LoadState"] == "not-found")
        {
            return new EtcdHost(node, Answers: true, null, null, $"it has no unit {unit}");
        }

        var reading = () => MemberToRejoin.ReadAsync(node, unit, run, cancellation);
        var (member, unread) = await DrException.TryAsync(reading).ConfigureAwait(false);
        if (member is not null)
        {
            return new EtcdHost(node, Answers: true, unit, member, null);
        }

        return unread!.Kind == DrErrorKind.Precondition
            ? new EtcdHost(node, Answers: true, unit, null, unread.Message)
            : throw unread;
    }
}
