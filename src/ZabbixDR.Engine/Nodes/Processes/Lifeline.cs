namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>
/// Ends a command on the node when its standard input closes: after a cancellation, when the connection breaks, or when
/// this process dies. sshd cannot do that: it sends signals with the login user's rights, which cannot reach a program
/// under sudo. And a program that prints nothing never notices that its channel is closed.
/// </summary>
internal static class Lifeline
{
    private static readonly string s_script = NodeScript.Read("lifeline.sh");

    /// <summary>The vector that runs <paramref name="arguments"/> for as long as standard input stays open.</summary>
    public static IReadOnlyList<string> Attach(IReadOnlyList<string> arguments) =>
        ["sh", "-c", s_script, "zabbixdr", .. arguments];
}
