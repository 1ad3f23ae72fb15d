namespace ZabbixDR.Engine.PgBackRest;

/// <summary>
/// A running pgBackRest that holds the stanza's backup lock on its node. The lock is local to a host, so only the
/// process list shows the runs on all hosts.
/// </summary>
/// <param name="Process">The process id.</param>
/// <param name="User">The user that it runs as.</param>
/// <param name="Since">Its start time, by the node's clock.</param>
/// <param name="Command">Its command line.</param>
internal sealed partial record RunningBackRest(
    string Node, int Process, string User, DateTimeOffset Since, string Command)
{
    private const string Program = "pgbackrest";

    // The commands that take the lock "backup" or all locks (src/build/config/config.yaml, lock-type). A backup's
    // workers have the command backup:local.
    private static readonly string[] s_commands =
        ["annotate", "backup", "expire", "stanza-create", "stanza-delete", "stanza-upgrade"];

    /// <summary>The text for messages.</summary>
    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"process {Process} of {User} on {Node}, "
                + $"running since {Since.UtcDateTime:yyyy-MM-dd HH:mm:ss}Z: {Command}");

    /// <summary>Finds them in the output of <see cref="PgBackRestCommands.ListProcesses"/>.</summary>
    /// <param name="stanza">The stanza. A process whose command line names no stanza is included.</param>
    /// <param name="lines">The output.</param>
    public static IReadOnlyList<RunningBackRest> Find(string node, string stanza, IEnumerable<string> lines) =>
    [
        .. from line in lines
           let match = Line().Match(line)
           where match.Success
           let command = match.Groups["command"].Value
           where IsOf(stanza, command.Split(' ', StringSplitOptions.RemoveEmptyEntries))
           select new RunningBackRest(
               node,
               int.Parse(match.Groups["process"].ValueSpan, CultureInfo.InvariantCulture),
               match.Groups["user"].Value,
               TimeOf(match.Groups["since"].ValueSpan),
               command),
    ];

    private static bool IsOf(string stanza, string[] words)
    {
        var named = words.LastOrDefault(word => word.StartsWith("--stanza=", StringComparison.Ordinal));
        return words is [var program, ..] && program[(program.LastIndexOf('/') + 1)..] == Program
            && words.Any(s_commands.Contains) && (named is null || named == $"--stanza={stanza}");
    }

    private static DateTimeOffset TimeOf(ReadOnlySpan<char> text) => DateTimeOffset.ParseExact(
        text,
        "MMM d HH:mm:ss yyyy",
        CultureInfo.InvariantCulture,
        DateTimeStyles.AssumeUniversal | DateTimeStyles.AllowInnerWhite);

    [GeneratedRegex(@"^\s*(?<process>\d+)\s+(?<user>\S+)\s+"
        + @"[A-Z][a-z]{2} (?<since>[A-Z][a-z]{2}\s+\d{1,2} \d\d:\d\d:\d\d \d{4})\s+(?<command>.+)$")]
    private static partial Regex Line();
}
