namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>
/// An archive_command for several repositories. pgBackRest pushes to all with one process, and gets past one that fails
/// but not past one that hangs. So a repository that hangs gets a path that fails at once. The command then still
/// fails, and PostgreSQL keeps the WAL for that repository.
/// </summary>
internal static partial class ArchiveCommand
{
    private const string Quote = @"'\''";
    private const string Without = "--reset-repo$r-host --repo$r-type=posix --repo$r-path=/dev/null/repo$r-hangs";
    private const int LateSeconds = 10;

    // pgBackRest's exit code when its asynchronous process has not pushed the segment in time.
    private const int TimedOut = 82;

    /// <summary>The command.</summary>
    /// <param name="pgBackRest">The program with its stanza, as words of the shell.</param>
    /// <param name="repositories">The numbers of the repositories.</param>
    public static string For(string pgBackRest, string stanza, IReadOnlyList<int> repositories)
    {
        const string Push = "archive-push \"$1\"";
        var waiting = ShellQuoting.Quote([$"stanza={stanza} .*archive-push:(async|local)"]);

        // repo-ls refuses most options of archive-push.
        var common = string.Join(' ', ProgramAndConfiguration().Matches(pgBackRest).Select(word => word.Value));
        var script = string.Join(
            "; ",
            // The file has the options that leave repositories out. No backup has this folder's files.
            "late=pg_stat_tmp/late-push",
            $"if [ ! -f $late ]; then {pgBackRest} --archive-timeout={LateSeconds} {Push}",
            $"e=$?; [ $e = {TimedOut} ] || exit $e",
            "fi",
            "old=$(cat $late 2>/dev/null); new=$old",
            "if [ ! \"$(find $late -mmin -1 2>/dev/null)\" ]; then new=",
            $"for r in {string.Join(' ', repositories)}",
            $"do timeout --foreground -s KILL {LateSeconds} {common} --repo=$r repo-ls >/dev/null",
            $"[ $? -lt 124 ] || new=\"$new {Without}\"",
            "done",
            // The process that waits holds pgBackRest's lock. Only KILL ends a wait for NFS.
            $"[ \"$new\" = \"$old\" ] || pkill -KILL -f {waiting}",
            "if [ \"$new\" ]; then echo \"$new\" >$late; else rm -f $late; fi",
            "fi",
            $"exec {pgBackRest} $new {Push}");
        return $"sh -c '{script.Replace("'", Quote, StringComparison.Ordinal)}' sh \"%p\"";
    }

    /// <summary>The program with its options in a command of <see cref="For"/>; null for another command.</summary>
    public static string? ProgramIn(string? command) => Own().Match(command ?? "") is { Success: true } own
        ? own.Groups[1].Value.Replace(Quote, "'", StringComparison.Ordinal)
        : null;

    [GeneratedRegex(@"^\S+|--(stanza|config[a-z-]*)[= ]\S+")]
    private static partial Regex ProgramAndConfiguration();

    [GeneratedRegex(@"^sh -c 'late=pg_stat_tmp/late-push; .*; exec ([^;]*) \$new archive-push ""\$1""' sh ""%p""$")]
    private static partial Regex Own();
}
