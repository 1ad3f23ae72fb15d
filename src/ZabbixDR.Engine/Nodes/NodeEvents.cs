using System.Diagnostics.Tracing;

namespace ZabbixDR.Engine.Nodes;

/// <summary>
/// Announces each command for a node. The lab's tests count them. A Meter would not reach them: the module loads its
/// own copy of that library.
/// </summary>
[EventSource(Name = "ZabbixDR")]
internal sealed class NodeEvents : EventSource
{
    public static NodeEvents Log { get; } = new();

    [Event(1)]
    public void CommandSent(string command, string node) => WriteEvent(1, command, node);
}
