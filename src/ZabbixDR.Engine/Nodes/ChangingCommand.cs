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

    /// <summary>
    /// Whether it does no harm if it runs twice, or after it was given up. Only then can it share a shell.
    /// </summary>
    internal bool IsRepeatable { get; init; }
}
