namespace ZabbixDR.Engine.Nodes.Probes;

/// <summary>Detects the operating system of a node.</summary>
public static class NodePlatform
{
    private const string File = "/etc/os-release";

    /// <summary>Reads the paths and units that the node's system uses.</summary>
    /// <exception cref="DrException"><c>PlatformUnknown</c>, and those of <see cref="INode"/>.</exception>
    public static async Task<PlatformLayout> ReadAsync(INode node, CancellationToken cancellation)
    {
        var command = new ObservingCommand("cat", File) { IsSteady = true };
        var inventory = await NodeInventory.ForAsync(node, File, cancellation).ConfigureAwait(false);
        var system = OsRelease.Parse(inventory.TryGetText(File, out var text) && text is not null
            ? SafeText.Of(text).Split('\n')
            : (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines);
        return PlatformLayout.Of(system) ?? throw PlatformUnknown(node, system);
    }

    /// <error>The node's system belongs to neither the Debian nor the RHEL family.</error>
    private static DrException PlatformUnknown(INode node, OsRelease system) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        $"Reading {File}",
        $"the system is {system.PrettyName}, which belongs to neither the Debian nor the RHEL family",
        "The paths of its packages are unknown. Set the paths and units in the topology file, and report this system.");
}
