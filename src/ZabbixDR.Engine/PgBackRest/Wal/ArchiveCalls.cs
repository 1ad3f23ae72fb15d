using System.Globalization;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;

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

    /// <summary>Finds which of these have been running on a node for longer than usual.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<string>> FindLateAsync(
        INode node, string stanza, CancellationToken cancellation)
    {
        var list = new ObservingCommand("ps", "-ww", "-C", "pgbackrest", "-o", "etimes=,args=")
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

    internal static IReadOnlyList<string> Late(IEnumerable<string> processes, string stanza) =>
    [
        .. processes
            .Select(line => line.Replace("--stanza ", "--stanza=", StringComparison.Ordinal)
                .Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words.Contains($"--stanza={stanza}")
                && int.TryParse(words[0], CultureInfo.InvariantCulture, out var age) && age >= LateSeconds
                && !IsOwn([.. words.Select(word => word.Split('=')[0])]))
            .SelectMany(words => words.Select(word => word.Split(':')[0]))
            .Intersect([Get, Push]),
    ];

    // A recovery's own call, or one with a time limit. A user's restore_command may name a repository too.
    private static bool IsOwn(string[] options) =>
        options.Contains("--repo") && options.Intersect(["--no-archive-async", "--lock-path"]).Any();
}
