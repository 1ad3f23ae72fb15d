namespace ZabbixDR.Engine.Nodes;

/// <summary>
/// A node that can be read. No member changes the node; the types ensure that.
/// Every member throws <see cref="DrException"/>: <c>NodeUnreachable</c>, <c>NodeTimedOut</c>, <c>HostKeyUnknown</c>,
/// <c>HostKeyChanged</c>, <c>HostKeyRevoked</c>, <c>LoginRefused</c>, <c>LoginShellEnded</c>, <c>LoginShellHangs</c>,
/// <c>BecomeRefused</c>, <c>ProgramMissing</c>, <c>CommandFailed</c>, <c>CommandTimedOut</c>, <c>ConnectionLost</c>.
/// <c>ConnectionLost</c> means that the connection broke twice, or that the caller already had a part of the output.
/// </summary>
public interface INode
{
    /// <summary>The node's name in the topology.</summary>
    string Name => Definition.Name;

    /// <summary>The node's entry in the topology.</summary>
    DrTopologyNode Definition { get; }

    /// <summary>
    /// What the login shell printed before the last command that it started; empty if nothing. No output contains it.
    /// </summary>
    string LoginOutput => "";

    /// <summary>Where this machine connects to the node's SSH server; null behind a jump host.</summary>
    (string Address, int Port)? SshEndpoint => (Definition.Address, Definition.SshPort ?? 22);

    /// <summary>How many new connections its SSH server has answered. A rise proves that the host is on.</summary>
    int Greetings => 0;

    /// <summary>How long to wait for its answers. The node itself scales the time limits of commands.</summary>
    AnswerLimits Limits => AnswerLimits.Default;

    /// <summary>
    /// Makes the next observing commands pass the login shell and sudo again. They share shells, which keep the groups,
    /// PATH and privileges of their start. Running commands are not disturbed.
    /// </summary>
    void CloseShells()
    {
    }

    /// <summary>Runs a command and returns its output, at most 64 MiB.</summary>
    Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation);

    /// <summary>Runs a command and passes on each line of standard output at once.</summary>
    Task<CommandResult> RunAsync(ObservingCommand command, Action<string> onLine, CancellationToken cancellation);

    /// <summary>Runs a command and copies its standard output, as bytes, into a stream.</summary>
    Task<CommandResult> RunAsync(ObservingCommand command, Stream destination, CancellationToken cancellation);

    /// <summary>
    /// Starts a program that communicates over its standard input and output, such as a relay to a socket, and returns
    /// both as one stream. Disposing the stream ends the program. The command's time limit does not apply.
    /// </summary>
    Task<Stream> ConverseAsync(ObservingCommand command, CancellationToken cancellation);
}
