namespace ZabbixDR.Engine.Nodes.Probes;

/// <summary>Tries TCP ports from a node, to learn whether another host is on.</summary>
internal static class PortProbe
{
    // A reachable host answers within milliseconds, a host without power never. Bash opens the connections (bash(1),
    // REDIRECTION, /dev/tcp). A name has its own limit: each DNS server that is lost with its site costs 5 s.
    // Under sshd, bash -c reads .bashrc, which may print, wait or exit. --norc prevents that, and -p ignores BASH_ENV.
    private const string Script =
        """
        timeout 60 bash --norc -p -c : || exit 3
        found() { timeout $((limit * 6)) getent ahosts "$1" | sed -n 's/ *STREAM.*//p' | grep . || echo "$1"; }
        try() {
            timeout "$limit" bash --norc -p -c ': <>"/dev/tcp/$0/${1##*:}" && echo "$1"' "$1" "$door" 2>/dev/null &
        }
        for door; do
            case ${door%:*} in
                *[!0-9.]*) found "${door%:*}" | { while read -r host; do try "$host"; done; wait; } & ;;
                *) try "${door%:*}" ;;
            esac
        done
        wait
        """;

    /// <summary>The command. It prints each HOST:PORT that accepts a connection.</summary>
    public static ObservingCommand Command(IEnumerable<string> doors, AnswerLimits limits)
    {
        var limit = (int)limits.Scale(TimeSpan.FromSeconds(2)).TotalSeconds;
        return new("sh", ["-c", $"limit={limit}\n{Script}", "sh", .. doors])
        {
            Title = "a script that tries the ports of fenced hosts with bash and timeout",
        };
    }
}
