namespace ZabbixDR.Engine.Nodes;

/// <summary>Adds something to the changing commands of a node. Observing commands pass as they are.</summary>
internal abstract class WrappedNode(IChangingNode node) : IChangingNode
{
    public DrTopologyNode Definition => node.Definition;

    public string LoginOutput => node.LoginOutput;

    public (string Address, int Port)? SshEndpoint => node.SshEndpoint;

    public int Greetings => node.Greetings;

    public AnswerLimits Limits => node.Limits;

    public void CloseShells() => node.CloseShells();

    public Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation) =>
        node.RunAsync(command, cancellation);

    public Task<CommandResult> RunAsync(
        ObservingCommand command, Action<string> onLine, CancellationToken cancellation) =>
        node.RunAsync(command, onLine, cancellation);

    public Task<CommandResult> RunAsync(
        ObservingCommand command, Stream destination, CancellationToken cancellation) =>
        node.RunAsync(command, destination, cancellation);

    public Task<Stream> ConverseAsync(ObservingCommand command, CancellationToken cancellation) =>
        node.ConverseAsync(command, cancellation);

    public Task<CommandResult> RunAsync(ChangingCommand command, CancellationToken cancellation) =>
        ChangeAsync(command, given => node.RunAsync(given, cancellation));

    public Task<CommandResult> RunAsync(
        ChangingCommand command, Action<string> onLine, CancellationToken cancellation) =>
        ChangeAsync(command, given => node.RunAsync(given, onLine, cancellation));

    public virtual Task WriteFileAsync(
        string path, Stream content, long length, FileAttributesOnNode attributes, TimeSpan timeLimit,
        CancellationToken cancellation) =>
        RunAsync(AtomicFile.Write(path, content, length, attributes) with { TimeLimit = timeLimit }, cancellation);

    /// <summary>Runs the command, or another one in its place, with <paramref name="run"/>.</summary>
    protected abstract Task<CommandResult> ChangeAsync(
        ChangingCommand command, Func<ChangingCommand, Task<CommandResult>> run);
}
