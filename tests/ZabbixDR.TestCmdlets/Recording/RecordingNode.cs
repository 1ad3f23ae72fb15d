using ZabbixDR.Engine;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.TestCmdlets.Recording;

/// <summary>Hands on what only looks at a node, and records and refuses what would change it.</summary>
internal sealed class RecordingNode(Node node, Action<string, string> record) : IChangingNode, IAsyncDisposable
{
    public DrTopologyNode Definition => node.Definition;

    public Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation) =>
        node.RunAsync(command, cancellation);

    public Task<CommandResult> RunAsync(
        ObservingCommand command, Action<string> onLine, CancellationToken cancellation) =>
        node.RunAsync(command, onLine, cancellation);

    public Task<CommandResult> RunAsync(ObservingCommand command, Stream destination, CancellationToken cancellation) =>
        node.RunAsync(command, destination, cancellation);

    public Task<Stream> ConverseAsync(ObservingCommand command, CancellationToken cancellation) =>
        node.ConverseAsync(command, cancellation);

    public Task<CommandResult> RunAsync(ChangingCommand command, CancellationToken cancellation) =>
        throw ChangeRecorded(command.Title ?? command.Program);

    public Task<CommandResult> RunAsync(
        ChangingCommand command, Action<string> onLine, CancellationToken cancellation) =>
        throw ChangeRecorded(command.Title ?? command.Program);

    public Task WriteFileAsync(
        string path,
        Stream content,
        long length,
        FileAttributesOnNode attributes,
        TimeSpan timeLimit,
        CancellationToken cancellation) => throw ChangeRecorded(path);

    public ValueTask DisposeAsync() => node.DisposeAsync();

    private DrException ChangeRecorded(string what)
    {
        record(Definition.Name, what);
        return DrException.Of(
            DrErrorKind.Permission,
            Definition.Name,
            "Changing the node",
            $"{what} was recorded and not done",
            "This is a test.");
    }
}
