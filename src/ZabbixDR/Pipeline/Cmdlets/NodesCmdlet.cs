using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that works on nodes.</summary>
public abstract class NodesCmdlet : NamedCmdlet
{
    /// <summary>The selected nodes.</summary>
    protected IReadOnlyList<INode> ChosenNodes() => Choose(Deployment.Nodes.All);

    /// <summary>The selected nodes, and this machine unless others were named.</summary>
    protected IReadOnlyList<INode> ChosenHosts() => Choose([.. Deployment.Nodes.All.Union([Deployment.Nodes.Here])]);

    /// <summary>Reports a name that no node has.</summary>
    protected abstract void TellUnknown(DrException failure);

    private IReadOnlyList<INode> Choose(IReadOnlyCollection<INode> nodes) =>
        Names.Choose(
            nodes, node => [node.Name], name => TellUnknown(Deployment.Nodes.NodeNotInTopology(name)));
}
