namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>
/// The <see cref="Lifeline"/> for a command under sudo whose sudo rule names it word by word. The login user may not
/// send signals to sudo, but the kernel can: sudo gets a terminal of its own, which is hung up to end it. The output
/// does not go through that terminal.
/// </summary>
/// <remarks>
/// With use_pty (sudo's default since 1.9.14, Debian's since 12) this also ends a program that traps SIGHUP and
/// SIGTERM: sudo notices that its terminal is gone and kills the program two seconds later (measured with 1.9.16p2).
/// Without script(1) from util-linux, the command has no lifeline and must limit itself.
/// </remarks>
internal static class TerminalLifeline
{
    // script(1) ends with 0 when it is terminated, in spite of -e. Only its message tells. No shell may stand
    // between it and sudo, or a program that ignores signals would survive.
    private const string Decoding =
        "exec 4>&1 5>&2; said=$(\"$@\" 2>&1); e=$?; case $e$said in 0*terminated*) exit 143 ;; esac; exit $e";

    private const string Script =
        """
        command -v script >/dev/null || exec sh -c "exec $1 >&4 2>&5 4>&- 5>&-" </dev/null
        exec 3<&0 </dev/null
        ( (trap '' HUP INT TERM
        while read -r line; do :; done
        exec </dev/null
        [ -e /proc/$$ ] || exit
        kill -s TERM $$; sleep 5; kill -s KILL $$) <&3 >/dev/null 2>&1 3<&- 4>&- 5>&- &)
        export SHELL=/bin/sh
        exec script -qec "exec $1 </dev/null >&4 2>&5 4>&- 5>&-" /dev/null >/dev/null 3<&-
        """;

    // For a program that reads the caller's input and ends with it. Some hosts allow sudo only on a terminal
    // (requiretty).
    private const string ConversationScript =
        """
        command -v script >/dev/null || exec sh -c "exec $1 >&4 2>&5 4>&- 5>&-"
        exec 3<&0
        export SHELL=/bin/sh
        exec script -qec "exec $1 <&3 >&4 2>&5 3<&- 4>&- 5>&-" /dev/null </dev/null >/dev/null
        """;

    /// <summary>
    /// The vector that runs <paramref name="arguments"/>, which contain sudo, on a terminal but with the caller's
    /// standard input.
    /// </summary>
    public static IReadOnlyList<string> RunOnTerminal(IReadOnlyList<string> arguments) =>
        Through(ConversationScript, arguments);

    /// <summary>
    /// The vector that runs <paramref name="arguments"/>, which begin with sudo, for as long as standard input stays
    /// open.
    /// </summary>
    public static IReadOnlyList<string> Attach(IReadOnlyList<string> arguments) => Through(Script, arguments);

    private static string[] Through(string script, IReadOnlyList<string> arguments) =>
    [
        "sh", "-c", Decoding, "zabbixdr", "sh", "-c", script, "zabbixdr",
        ShellQuoting.Quote(arguments),
    ];
}
