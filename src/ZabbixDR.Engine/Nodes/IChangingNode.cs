namespace ZabbixDR.Engine.Nodes;

/// <summary>
/// A node that can be changed. It is available only with a <see cref="ChangePermit"/>, which proves the consent of a
/// person or a script.
/// </summary>
public interface IChangingNode : INode
{
    /// <summary>Runs a command and returns its output.</summary>
    Task<CommandResult> RunAsync(ChangingCommand command, CancellationToken cancellation);

    /// <summary>Runs a command and passes on each line of standard output at once.</summary>
    Task<CommandResult> RunAsync(ChangingCommand command, Action<string> onLine, CancellationToken cancellation);

    /// <summary>
    /// Writes a file completely or not at all. The content goes to a temporary file in the same directory, which gets
    /// its owner and mode, is synced and renamed. Then the directory is synced.
    /// </summary>
    /// <param name="path">The absolute path.</param>
    /// <param name="content">The content, from the stream's current position.</param>
    /// <param name="length">The number of bytes to write. If the stream has fewer, nothing is written.</param>
    /// <param name="attributes">Owner, group and mode.</param>
    /// <param name="timeLimit">The time limit. Choose it by the length and the speed of the network.</param>
    Task WriteFileAsync(
        string path, Stream content, long length, FileAttributesOnNode attributes,
        TimeSpan timeLimit, CancellationToken cancellation);
}
