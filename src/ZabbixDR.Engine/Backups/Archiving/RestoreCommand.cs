using ZabbixDR.Engine.PgBackRest.Restore;

namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>
/// A restore_command that lets a standby go on without a dead repository. A standby takes a failure for "not there
/// yet", and tries again; only its promotion stops asking.
/// </summary>
internal static partial class RestoreCommand
{
    private const string Quote = @"'\''";

    /// <summary>The longest wait for one repository.</summary>
    public static TimeSpan TimeLimit { get; } = TimeSpan.FromSeconds(15);

    /// <summary>The command.</summary>
    /// <param name="pgBackRest">The program with its stanza, as words of the shell.</param>
    /// <param name="repositories">The numbers of the repositories.</param>
    public static string For(string pgBackRest, IReadOnlyList<int> repositories)
    {
        // pgBackRest looks at all repositories before it reads from one, and so does its prefetching process.
        var (loop, alone) = repositories.Count > 1
            ? (string.Join(' ', repositories), " --repo=$r --no-archive-async")
            : ("all", "");
        const string Get = "archive-get \"$1\" \"$2\"";
        var toTarget = repositories.Count > 1
            ? EndOfArchive.FetchFromEachAndExit(pgBackRest, Get, loop)
            : EndOfArchive.FetchAndExit($"{pgBackRest} {Get}");
        var script = string.Join(
            "; ",
            $"if [ -f recovery.signal ]; then {toTarget}",
            "fi",
            // A promotion asks five times, and a start once for each segment. No backup has this folder's files.
            $"for r in {loop}",
            "do late=pg_stat_tmp/late-repo-$r",
            "[ -f $late ] && [ $(find $late -mmin -1) ] && continue",
            // Only KILL ends a wait for NFS. In the foreground, pgBackRest ends with the server.
            $"timeout --foreground -s KILL {TimeLimit.TotalSeconds:0} {pgBackRest}{alone} {Get} && exit",
            "[ $? -lt 124 ] || touch $late",
            "done",
            "exit 1");

        // Before a rewind, Patroni runs it without a shell (Rewind._fetch_missing_wal).
        return $"sh -c '{script.Replace("'", Quote, StringComparison.Ordinal)}' sh %f \"%p\"";
    }

    /// <summary>The program with its options in a command of <see cref="For"/>; null for another command.</summary>
    public static string? ProgramIn(string? command) => Own().Match(command ?? "") is { Success: true } own
        ? own.Groups[1].Value.Replace(Quote, "'", StringComparison.Ordinal)
        : null;

    /// <summary>Whether a server with this command can wait for a repository without end.</summary>
    public static bool CanHang(string? command) => command?.Trim() is [_, ..] text
        && !(text.Contains("timeout ", StringComparison.Ordinal) && text.Contains("exit 1", StringComparison.Ordinal)
            && (text.Contains("KILL", StringComparison.Ordinal) || text.Contains(" -k", StringComparison.Ordinal)));

    [GeneratedRegex(
        @"^sh -c 'if \[ -f recovery\.signal \]; then (?:e=1; [^;]*; do )?([^;]*?)(?: --repo=\$r \S+)? archive-get ")]
    private static partial Regex Own();
}
