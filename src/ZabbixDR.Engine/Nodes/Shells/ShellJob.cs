using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Shells;

/// <summary>A command in a <see cref="RemoteShell"/>. Its output can be read once it has ended.</summary>
internal sealed class ShellJob : INodeProcess
{
    private const int LargestInput = 64 * 1024;

    // A command with more time works through data. Its output would delay the others, and its run the shell's end.
    private static readonly TimeSpan s_longest = TimeSpan.FromMinutes(15);

    private readonly TaskCompletionSource _receipt = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<ProcessEnd> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly MemoryStream _output = new();

    public Stream Output => _output;

    public Stream Error { get; } = new MemoryStream();

    public Stream Input => Stream.Null;

    public Task<ProcessEnd> Ended => _end.Task;

    public Task Received => Task.WhenAny(_receipt.Task, _end.Task);

    /// <summary>Whether a command may run in a shared shell.</summary>
    public static bool Suits(NodeCommand command) =>
        command is ObservingCommand or ChangingCommand { IsRepeatable: true }
        && command is { Use: ChannelUse.Command, Input: null or MemoryStream { Length: <= LargestInput } }
        && command.TimeLimit <= s_longest && ExecLimit.Allows(command.Arguments);

    /// <summary>The shell's text that runs a command. The braces keep a part of it from running.</summary>
    /// <param name="isQueued">Whether it runs in turn with other quick commands, instead of at once.</param>
    public static string Request(int id, NodeCommand command, bool isQueued)
    {
        string[] start = command.Input is MemoryStream input
            ? ["feed", string.Concat(input.ToArray().Skip((int)input.Position).Select(Escaped))]
            : ["exec"];
        IEnumerable<string[]> lines =
        [
            .. command.Environment.Select(one => new[] { "export", $"{one.Key}={one.Value.Reveal()}" }),
            ["need", command.Words[0]],
            [.. start, .. command.Words],
        ];
        var job = $"job() {{ {string.Join("; ", lines.Select(ShellQuoting.Quote))}; }}";
        return isQueued ? $"{{ queue {id} {ShellQuoting.Quote([job])}; }}\n" : $"{{ {job}; run {id}; }}\n";
    }

    /// <summary>Takes a part of the answer.</summary>
    /// <exception cref="FormatException">The job prints too much, or its answer is incomplete.</exception>
    public void Take(ReadOnlySpan<byte> part, bool isLast)
    {
        _receipt.TrySetResult();
        _output.Write(part);
        if (_output.Length > Node.OutputLimit)
        {
            throw new FormatException("The output is too large.");
        }

        if (isLast)
        {
            _end.TrySetResult(new ProcessEnd(SplitAnswer(), null));
        }
    }

    public void Abort() => _end.TrySetResult(new ProcessEnd(null, null));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static string Escaped(byte one) => one is >= 32 and < 127 and not (byte)'\\'
        ? $"{(char)one}"
        : $"\\0{Convert.ToString(one, 8).PadLeft(3, '0')}";

    // The pipeline may be killed. A part of an output must not pass for the whole, so the exit code comes last.
    private int SplitAnswer()
    {
        var answer = _output.GetBuffer().AsSpan(0, (int)_output.Length);
        var last = answer.LastIndexOf("\0exit "u8);
        var first = last < 0 ? -1 : answer[..last].LastIndexOf((byte)0);
        if (first < 0 || answer[^1] != '.'
            || !byte.TryParse(answer[(last + "\0exit ".Length)..^1], CultureInfo.InvariantCulture, out var code))
        {
            throw new FormatException("The answer is incomplete.");
        }

        // The shell removes the end of the last line.
        Error.Write(answer[(first + 1)..last]);
        Error.Write(Error.Length > 0 ? "\n"u8 : []);
        _output.SetLength(first);
        (Output.Position, Error.Position) = (0, 0);
        return code;
    }
}
