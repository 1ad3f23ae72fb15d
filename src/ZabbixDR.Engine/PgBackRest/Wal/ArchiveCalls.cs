namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>
/// The calls of pgBackRest that a server waits for. Without an answer of archive-get, it is not promoted and does not
/// begin to stream. Without one of archive-push, it does not stop.
/// </summary>
internal static class ArchiveCalls
{
    /// <summary>The call of restore_command.</summary>
    public const string Get = "archive-get";

    /// <summary>The call of archive_command.</summary>
    public const string Push = "archive-push";

    // A call that works takes a fraction of this.
    private const int LateSeconds = 4;

    private static readonly string s_end = NodeScript.Read("end-waits.sh");
    private static readonly string s_detach = NodeScript.Read("detach.sh");

    /// <summary>Finds which of these have been running on a node for longer than usual, and for how long.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyDictionary<string, TimeSpan>> FindLateAsync(
        INode node, string stanza, CancellationToken cancellation)
    {
        var list = new ObservingCommand("ps", "-ww", "-C", "pgbackrest", "-C", "timeout", "-o", "etimes=,args=")
        {
            AcceptedExitCodes = [0, 1],
        };
        return Late((await node.RunAsync(list, cancellation).ConfigureAwait(false)).Lines, stanza);
    }

    /// <summary>Ends such calls, and for some seconds those that follow.</summary>
    public static ChangingCommand End(string stanza, string user, params IEnumerable<string> calls) =>
        new("sh", "-c", s_end, "zabbixdr", stanza, string.Join('|', calls))
        {
            User = user,
            Title = "a script that ends the calls of pgBackRest that wait for a repository",
        };

    /// <summary>Takes a mount away without a question to its server, and fails the requests that wait there.</summary>
    public static ChangingCommand Detach(string directory) =>
        new("sh", "-c", s_detach, "zabbixdr", directory) { User = "root", Title = $"umount -f -l {directory}" };

    /// <summary>Whether <see cref="End"/> met a call that waits in the kernel, as for a file server.</summary>
    public static bool HadToKill(CommandResult ended) => ended.Lines.Contains("killed");

    /// <summary>Reads lines of ps with the age in seconds and the command line.</summary>
    internal static IReadOnlyDictionary<string, TimeSpan> Late(IEnumerable<string> processes, string stanza)
    {
        var all = processes
            .Select(line => line.Replace("--stanza ", "--stanza=", StringComparison.Ordinal)
                .Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words.Length > 1).ToLookup(words => UnixPath.Name(words[1]) == "timeout");

        // PostgreSQL does not wait for the processes that prefetch, such as archive-get:async.
        var late =
            from words in all[false]
            let age = int.TryParse(words[0], CultureInfo.InvariantCulture, out var seconds) ? seconds : 0
            where age >= LateSeconds && IsOf(stanza, words) && !IsOwn(words[1..], all[true])
            from call in words.Intersect([Get, Push])
            group age by call;
        return late.ToDictionary(call => call.Key, call => TimeSpan.FromSeconds(call.Max()), StringComparer.Ordinal);
    }

    // The stanza may come from the environment.
    private static bool IsOf(string stanza, string[] words) =>
        words.All(word => !word.StartsWith("--stanza=", StringComparison.Ordinal) || word == $"--stanza={stanza}");

    // The module's calls name one repository: those of a recovery, its queries, and those with a time limit.
    // A user's restore_command may name a repository too.
    private static bool IsOwn(string[] call, IEnumerable<string[]> timeouts)
    {
        var options = call.Select(word => word.Split('=')[0]).ToList();
        var isOfRecovery = options.Contains("--lock-path") && options.Contains("--pg1-path");
        var isQuery = call.Contains(PgBackRestCommands.ShortWait) && call.Contains("--no-archive-async");
        return options.Contains("--repo")
            && (isOfRecovery || isQuery || timeouts.Any(words => words.TakeLast(call.Length).SequenceEqual(call)));
    }
}
