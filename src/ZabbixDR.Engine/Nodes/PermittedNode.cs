namespace ZabbixDR.Engine.Nodes;

/// <summary>Notes each successful change in the permit, so that a later error does not deny it.</summary>
internal sealed class PermittedNode(IChangingNode node, ChangePermit permit) : WrappedNode(node)
{
    private readonly IChangingNode _node = node;

    public override async Task WriteFileAsync(
        string path, Stream content, long length, FileAttributesOnNode attributes, TimeSpan timeLimit,
        CancellationToken cancellation)
    {
        await _node.WriteFileAsync(path, content, length, attributes, timeLimit, cancellation).ConfigureAwait(false);
        permit.NoteChange();
    }

    protected override async Task<CommandResult> ChangeAsync(
        ChangingCommand command, Func<ChangingCommand, Task<CommandResult>> run)
    {
        var result = await run(command).ConfigureAwait(false);
        if (result.ExitCode == 0 && !command.IsPreparatory)
        {
            permit.NoteChange();
        }

        return result;
    }
}
