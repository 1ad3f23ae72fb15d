using System.Collections.Concurrent;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>A node is the machine in the topology, and not the same machine as another node.</summary>
internal sealed class NodeMachine : NodeCheck
{
    private const string Remedy = "Correct address or machineId of the node in the topology file. "
        + "A cloned host needs a new machine id: systemd-machine-id-setup.";

    private readonly ConcurrentDictionary<string, string> _nodes = new(StringComparer.Ordinal);

    public override string Id => "node.machine";

    public override string Title => "The node is the machine in the topology";

    public override async Task<DrCheck> AskAsync(CheckContext context, INode node, CancellationToken cancellation)
    {
        var expected = node.Definition.MachineId ?? "a machine id of its own";
        var actual = await NodeIdentity.ReadAsync(node, cancellation).ConfigureAwait(false);
        var other = _nodes.GetOrAdd(actual, node.Name);
        if (node.Definition.MachineId is { } id && id != actual)
        {
            return Verdict.Fail(node.Name, expected, actual, "another machine answers at its address", Remedy);
        }

        return other == node.Name
            ? Verdict.Pass(node.Name, expected, actual)
            : Verdict.Fail(node.Name, expected, actual, $"{other} is the same machine", Remedy);
    }
}
