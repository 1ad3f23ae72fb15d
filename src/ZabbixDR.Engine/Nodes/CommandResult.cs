using System.Buffers;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Nodes;

/// <summary>The result of a finished command.</summary>
/// <param name="ExitCode">The exit code, one that the command accepts.</param>
/// <param name="Output">The standard output; empty if it went to a callback or stream.</param>
/// <param name="Error">The end of the standard error, at most 64 KiB.</param>
public sealed record CommandResult(int ExitCode, string Output, string Error)
{
    private readonly CapturedOutput? _captured;
    private string? _output = Output;

    /// <summary>The result of a command whose output was captured.</summary>
    internal CommandResult(int exitCode, CapturedOutput captured, string error)
        : this(exitCode, "", error) => (_captured, _output) = (captured, null);

    /// <summary>
    /// The standard output, cleaned by <see cref="SafeText"/>; empty if it went to a callback or stream.
    /// </summary>
    public string Output
    {
        get => _output ??= SafeText.Of(_captured!.Text);
        init => _output = value;
    }

    /// <summary>
    /// The standard output as raw bytes, with control characters. Parsers of large answers need no string.
    /// </summary>
    internal ReadOnlySequence<byte> Bytes => _captured is { } captured && _output is null
        ? captured.Bytes
        : new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(Output));

    /// <summary>The lines of the output, without line ends and without an empty last line.</summary>
    public IReadOnlyList<string> Lines => Output.Length == 0 ? [] : Output.TrimEnd('\n').Split('\n');

    private bool PrintMembers(StringBuilder builder)
    {
        builder.Append(CultureInfo.InvariantCulture, $"ExitCode = {ExitCode}, {Output.Length} characters of output");
        return true;
    }
}
