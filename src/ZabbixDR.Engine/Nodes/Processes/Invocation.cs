using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>A command in the form in which it is sent to a node.</summary>
/// <param name="Vector">The program and its arguments, with everything around them.</param>
/// <param name="Opening">What to write to standard input first.</param>
internal sealed record Invocation(IReadOnlyList<string> Vector, ReadOnlyMemory<byte> Opening)
{
    // pgBackRest may start an ssh. On a terminal, that would ask for a password, and wait for ever.
    private static readonly string[] Unasked = ["env", "SSH_ASKPASS_REQUIRE=force", "SSH_ASKPASS=/bin/false"];

    /// <summary>Builds the form in which a command is sent.</summary>
    /// <param name="become">How to become another user; null if the login user runs it.</param>
    /// <param name="isConversation">Whether the caller uses the command's standard input.</param>
    /// <param name="needsTerminal">
    /// Whether sudo works only on a terminal there. An observing command always has one.
    /// </param>
    public static Invocation Of(NodeCommand command, RunAs? become, bool isConversation, bool needsTerminal = false)
    {
        var question = (command as ObservingCommand)?.Question;
        var isAnswered = become?.ObservingProgram is not null && question is not null;
        IReadOnlyList<string> program = isAnswered ? [become!.ObservingProgram!, question!] : command.Words;
        // The sudo rules for observers name the exact program, which clears its environment itself.
        IReadOnlyList<string> sudo =
            [.. become?.Vector ?? [], .. become is null || isAnswered ? [] : PlainEnvironment.Prefix];
        var hasLifeline = command.Input is null && !isConversation;
        var onTerminal = become is not null && (isConversation || needsTerminal);
        if (become?.Password is not null || command.Environment.Count > 0)
        {
            var secrets = new StdinSecrets(become?.Password, command.Environment);
            var reader = secrets.Attach(hasLifeline ? Lifeline.Attach(program) : program, become?.Next);
            return new Invocation(Place([.. sudo, .. reader]), secrets.Opening);
        }

        IReadOnlyList<string> vector = (hasLifeline, become, command) switch
        {
            (false, _, _) => Place([.. sudo, .. program]),

            (true, not null, ObservingCommand) =>
                TerminalLifeline.Attach([.. sudo, .. isAnswered ? [] : Unasked, .. program]),
            _ => Place([.. sudo, .. Lifeline.Attach(program)]),
        };

        return new Invocation(vector, default);

        IReadOnlyList<string> Place(IReadOnlyList<string> arguments)
        {
            var placed = onTerminal ? TerminalLifeline.RunOnTerminal(arguments) : arguments;
            return command.Input is null ? placed : Heartbeat.Attach(placed);
        }
    }
}
