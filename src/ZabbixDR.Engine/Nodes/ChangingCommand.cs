namespace ZabbixDR.Engine.Nodes;

/// <summary>
/// A command that changes something on the node. Only an <see cref="IChangingNode"/> accepts it.
/// If the caller stops waiting (cancellation, time limit, or the end of its process), the command is ended on the node.
/// </summary>
public sealed record ChangingCommand : NodeCommand
{
    /// <summary>Creates the command.</summary>
    public ChangingCommand(string program, params string[] arguments)
        : base(program, arguments)
    {
    }

    /// <summary>Whether it only prepares a change, and leaves nothing that the user would notice.</summary>
    internal bool IsPreparatory { get; init; }
}
