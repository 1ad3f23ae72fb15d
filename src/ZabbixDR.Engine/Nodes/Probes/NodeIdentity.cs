namespace ZabbixDR.Engine.Nodes.Probes;

/// <summary>
/// Checks that a node is the machine that the topology names. The SSH host key does not prove it if all hosts come from
/// one image and share a key. The machine id (machine-id(5)) does, and also reveals an address in the wrong line.
/// </summary>
public static class NodeIdentity
{
    private const string File = "/etc/machine-id";

    /// <summary>Reads the machine id.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<string> ReadAsync(INode node, CancellationToken cancellation) =>
        (await node.RunAsync(new ObservingCommand("cat", File), cancellation).ConfigureAwait(false)).Output.Trim();

    /// <summary>Compares the node's machine id with the topology, if the topology has one.</summary>
    /// <exception cref="DrException">
    /// <c>OtherMachine</c>: nothing was changed. Also those of <see cref="INode"/>.
    /// </exception>
    public static async Task ProveAsync(INode node, CancellationToken cancellation)
    {
        if (node.Definition.MachineId is not { } expected)
        {
            return;
        }

        var found = await ReadAsync(node, cancellation).ConfigureAwait(false);
        if (found != expected)
        {
            throw OtherMachine(node, expected, found);
        }
    }

    /// <error>The machine id of the host at the node's address does not match the topology.</error>
    private static DrException OtherMachine(INode node, string expected, string found) => DrException.Refusal(
        DrErrorKind.Precondition,
        node.Name,
        $"Checking the identity of {node.Definition.Address}",
        $"its machine id is {found}, but the topology file says {expected}",
        $"Correct nodes.{node.Name}.address. If the host was reinstalled, correct its machineId.");
}
