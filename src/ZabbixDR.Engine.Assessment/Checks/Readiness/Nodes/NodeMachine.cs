using System.Collections.Concurrent;
using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Checks.Readiness.Nodes;

/// <summary>A node is the machine in the topology, and not the same machine as another node.</summary>
internal sealed class NodeMachine : NodeCheck<(string MachineId, string FirstNode)>
{
    private const string Remedy = "Correct address or machineId of the node in the topology file. "
        + "A host with several services is one node with all their roles. "
        + "A cloned host needs a new machine id: systemd-machine-id-setup.";

    private readonly ConcurrentDictionary<string, string> _nodes = new(StringComparer.Ordinal);

    public override string Id => "node.machine";

    public override string Title => "The node is the machine in the topology";

    public override string Tries =>
        "Reads the machine id of each node, and compares it with the topology and with the other nodes.";

    public override DrCheck Evaluate(
        DrTopologyNode node, (string MachineId, string FirstNode) facts, CheckThresholds limits)
    {
        var (expected, (actual, other)) = (node.MachineId ?? "a unique machine id", facts);
        if (node.MachineId is { } id && id != actual)
        {
            return Verdict.Fail(node.Name, expected, actual, "another machine answers at its address", Remedy);
        }

        return other == node.Name
            ? Verdict.Pass(node.Name, expected, actual)
            : Verdict.Fail(node.Name, expected, actual, $"{other} is the same machine", Remedy);
    }

    protected override async Task<(string MachineId, string FirstNode)> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var id = await NodeIdentity.ReadAsync(node, cancellation).ConfigureAwait(false);
        return (id, _nodes.GetOrAdd(id, node.Name));
    }
}
