using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Ssh;
using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Nodes;

/// <summary>The nodes of a deployment. Each has one connection, which is made for the first command.</summary>
public sealed class NodeSet : IAsyncDisposable
{
    private readonly Dictionary<string, IChangingNode> _nodes;
    private readonly Lazy<IChangingNode> _here;

    /// <summary>Creates the nodes without connecting to them.</summary>
    /// <param name="session">The session's additions to the topology's access settings.</param>
    public NodeSet(DrTopology topology, SessionAccess session)
        : this(topology, Maker(topology, session))
    {
    }

    /// <summary>Uses nodes that the caller creates.</summary>
    internal NodeSet(DrTopology topology, Func<DrTopologyNode, IChangingNode> make)
    {
        _nodes = topology.Nodes.ToDictionary(node => node.Name, make, StringComparer.Ordinal);
        var peers = new PeerEvidence(topology, _nodes.Values.OfType<Node>());
        foreach (var node in _nodes.Values.OfType<Node>())
        {
            node.Peers = peers;
        }

        _here = new(() => _nodes.Values.FirstOrDefault(node => node.Definition.IsLocal)
            ?? make(new DrTopologyNode(Environment.MachineName, "", "local", null, [])));
    }

    /// <summary>All nodes, in the order of the topology.</summary>
    public IReadOnlyList<INode> All => [.. _nodes.Values];

    /// <summary>This machine, which need not be in the topology.</summary>
    public INode Here => _here.Value;

    /// <summary>The nodes with a role, in the order of the topology.</summary>
    public IReadOnlyList<INode> With(NodeRole role) =>
        [.. _nodes.Values.Where(node => node.Definition.Roles.Contains(role))];

    /// <summary>Finds a node by its name. Upper and lower case do not matter.</summary>
    /// <exception cref="DrException"><c>NodeNotInTopology</c>.</exception>
    public INode Get(string name)
    {
        var match = _nodes.Keys.FirstOrDefault(key => key.Equals(name, StringComparison.OrdinalIgnoreCase));
        return match is null ? throw NodeNotInTopology(name) : _nodes[match];
    }

    /// <summary>The error for an unknown node name.</summary>
    /// <error>The topology has no node with this name.</error>
    public DrException NodeNotInTopology(string name) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Finding the node {name}",
        "the topology has no such node",
        $"Use one of these names: {string.Join(", ", _nodes.Keys)}.");

    /// <summary>Returns a node that can be changed, after a check that it is the machine in the topology.</summary>
    /// <param name="permit">The consent to the change.</param>
    /// <exception cref="DrException">Those of <see cref="NodeIdentity.ProveAsync"/>.</exception>
    public async Task<IChangingNode> ChangingAsync(INode node, ChangePermit permit, CancellationToken cancellation) =>
        new PermittedNode(await UntrackedAsync(node, permit, cancellation).ConfigureAwait(false), permit);

    /// <summary>
    /// As <see cref="ChangingAsync"/>, for locks, temporary copies and transactions that may be rolled back. The caller
    /// notes in the permit what stays.
    /// </summary>
    internal async Task<IChangingNode> UntrackedAsync(INode node, ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        await NodeIdentity.ProveAsync(node, cancellation).ConfigureAwait(false);
        return _here.IsValueCreated && node == _here.Value ? _here.Value : _nodes[node.Name];
    }

    /// <inheritdoc cref="Node.PrepareAsync"/>
    internal Task PrepareAsync(CancellationToken cancellation) =>
        Task.WhenAll(_nodes.Values.OfType<Node>().Select(node => node.PrepareAsync(cancellation)));

    /// <inheritdoc cref="INode.CloseShells"/>
    public void CloseShells() => Created().ForEach(node => node.CloseShells());

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(Created().OfType<IAsyncDisposable>().Select(node => node.DisposeAsync().AsTask()))
            .ConfigureAwait(false);

    private List<IChangingNode> Created() => [.. _nodes.Values.Union(_here.IsValueCreated ? [_here.Value] : [])];

    private static Func<DrTopologyNode, IChangingNode> Maker(DrTopology topology, SessionAccess session)
    {
        var access = topology.Access;
        var password = new BecomePassword(access.BecomePassword, session.Secrets);
        return node => new Node(
            node,
            access,
            node.IsLocal ? new LocalTransport(node.Name) : new SshTransport(() => SshRoute.To(node, access, session)),
            password,
            topology.Postgres?.MonitorUser);
    }
}
