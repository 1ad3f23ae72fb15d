using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Nodes;

/// <summary>
/// A program and its arguments, to run on a node. It is never a string for a shell: quoting has one place.
/// It runs with <c>LC_ALL=C</c> and <c>TZ=UTC</c>, so that its output can be parsed.
/// </summary>
public abstract record NodeCommand
{
    private protected NodeCommand(string program, IReadOnlyList<string> arguments)
    {
        Program = program;
        Arguments = arguments;
    }

    /// <summary>The program: a path, or a name on the node's PATH.</summary>
    public string Program { get; }

    /// <summary>The arguments. Every user of the node can read them, so they must not contain a secret.</summary>
    public IReadOnlyList<string> Arguments { get; }

    /// <summary>The user that runs the command; null for the login user.</summary>
    public string? User { get; init; }

    /// <summary>
    /// The user to show in messages if root starts the command and another user runs it; null for <see cref="User"/>.
    /// </summary>
    internal string? OnBehalfOf { get; init; }

    /// <summary>
    /// The time limit, from start to end. Default: 30 s, for commands that only read something.
    /// A command whose time grows with the data (a backup, a copy) must set its own.
    /// </summary>
    public TimeSpan TimeLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Standard input, from the stream's current position to its end; null for none.</summary>
    public Stream? Input { get; init; }

    /// <summary>
    /// Secret environment variables. They are passed through standard input, so no argument list shows them. A value
    /// has only one line. Do not use this for a command that must be in the sudo rules for observers.
    /// </summary>
    public IReadOnlyDictionary<string, Secret> Environment { get; init; } = new Dictionary<string, Secret>();

    /// <summary>What the channel is used for. A stream gets a connection of its own.</summary>
    internal ChannelUse Use { get; init; }

    /// <summary>Exit codes that are valid answers. Default: only 0.</summary>
    public IReadOnlyList<int> AcceptedExitCodes { get; init; } = [0];

    /// <summary>
    /// The name in messages, for a command whose arguments are not readable, such as a script; null for the command
    /// itself.
    /// </summary>
    public string? Title { get; init; }

    /// <summary>A folder that comes before the PATH of the command's user. It need not exist.</summary>
    internal string? SearchedFirst { get; init; }

    /// <summary>The program and arguments to start.</summary>
    internal string[] Words => SearchedFirst is null
        ? [Program, .. Arguments]
        : ["sh", "-c", """PATH=$1:$PATH; shift; exec "$@" """, "sh", SearchedFirst, Program, .. Arguments];

    /// <summary>The command in a message: its title, or its words without the text of a script.</summary>
    internal string Name => Title ?? string.Join(
        ' ', Arguments.Prepend(Program).Select(word => IsScript(word) ? "<script>" : ShellQuoting.Quote([word])));

    /// <summary>The program and its arguments as a user would type them.</summary>
    public sealed override string ToString() => ShellQuoting.Quote([Program, .. Arguments]);

    private static bool IsScript(string word) => word.Contains('\n', StringComparison.Ordinal)
        || (word.Contains(' ', StringComparison.Ordinal) && (word.Length > 100 || word.AsSpan().ContainsAny("$;|")));
}
