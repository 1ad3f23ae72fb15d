namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>
/// sshd's ChannelTimeout closes a channel without data, and keep-alives do not count. So a running command gets empty
/// lines on its input. If it needs its input itself, the node sends NULs on standard error instead.
/// </summary>
internal static class Heartbeat
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // sleep gets none of the streams, or the channel would stay open until it ends.
    private const string Script = """
        while sleep 2 2>/dev/null && [ -e /proc/$$ ] && printf '\0' >&2; do :; done </dev/null >/dev/null &
        "$@"
        code=$?
        exec 2>/dev/null
        kill -s KILL $!
        exit $code
        """;

    public static IReadOnlyList<string> Attach(IReadOnlyList<string> arguments) =>
        ["sh", "-c", Script, "zabbixdr", .. arguments];

    public static string Remove(string error) => error.Replace("\0", "", StringComparison.Ordinal);
}
