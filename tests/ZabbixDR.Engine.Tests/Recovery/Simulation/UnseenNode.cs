using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>A node that one operator does not reach.</summary>
internal sealed class UnseenNode(DrTopologyNode definition, DrException? failure = null) : IChangingNode
{
    public DrTopologyNode Definition { get; } = definition;

    public int Greetings { get; set; }

    public (string Address, int Port)? SshEndpoint { get; init; } = (definition.Address, definition.SshPort ?? 22);

    public Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation) =>
        Task.FromException<CommandResult>(Failure());

    public Task<CommandResult> RunAsync(
        ObservingCommand command, Action<string> onLine, CancellationToken cancellation) =>
        Task.FromException<CommandResult>(Failure());

    public Task<CommandResult> RunAsync(ObservingCommand command, Stream destination, CancellationToken cancellation) =>
        Task.FromException<CommandResult>(Failure());

    public Task<CommandResult> RunAsync(ChangingCommand command, CancellationToken cancellation) =>
        Task.FromException<CommandResult>(Failure());

    public Task<CommandResult> RunAsync(
        ChangingCommand command, Action<string> onLine, CancellationToken cancellation) =>
        Task.FromException<CommandResult>(Failure());

    public Task<Stream> ConverseAsync(ObservingCommand command, CancellationToken cancellation) =>
        Task.FromException<Stream>(Failure());

    public Task WriteFileAsync(
        string path,
        Stream content,
        long length,
        FileAttributesOnNode attributes,
        TimeSpan timeLimit,
        CancellationToken cancellation) => Task.FromException(Failure());

    private DrException Failure() => failure ?? DrException.Of(
        DrErrorKind.Unreachable, Definition.Name, "Connecting", "nothing answers", "It is out of sight.");
}
