namespace ZabbixDR.Engine.Runs.Waits.Logs;

/// <summary>PostgreSQL appends to its log at each start. The error of an earlier one may be cured by now.</summary>
internal static partial class PostgresStarts
{
    // An immediate shutdown terminates the command that is running (shell_archive.c).
    private const string ArchiveCommandEnded = "archive command (failed|was terminated)";

    /// <summary>The log without the fatal errors of earlier starts, and the archiver's before a shutdown.</summary>
    /// <param name="log">The records, oldest first.</param>
    /// <param name="isRestarting">Whether it is started again and again, and the last start may yet fail.</param>
    public static List<LogLine> Last(List<LogLine> log, bool isRestarting)
    {
        // A start that fails on its configuration logs no beginning. It follows the end of the one before.
        var failure = log.FindLastIndex(line => Failure().IsMatch(line.Text));
        var failed = failure < 0 ? -1 : log.FindLastIndex(failure, line => BeginningOrEnd().IsMatch(line.Text));
        var first = isRestarting ? failed : Math.Max(failed, log.FindLastIndex(line => Beginning().IsMatch(line.Text)));
        return WithoutArchiver([.. log.Where((line, index) => index >= first || !Failure().IsMatch(line.Text))]);
    }

    // A failing archiver stops no server. If somebody has shut the server down since, its errors would be taken for the
    // cause, though they may be cured: a push that succeeds logs nothing. So they are left out.
    private static List<LogLine> WithoutArchiver(List<LogLine> log)
    {
        var isShutDown = log.FindLastIndex(line => ShutdownRequest().IsMatch(line.Text))
            > log.FindLastIndex(line => Beginning().IsMatch(line.Text));
        var last = isShutDown ? log.FindLastIndex(line => ArchiverFailure().IsMatch(line.Text)) : -1;
        return [.. log.Where((line, index) => index > last || !OfArchiver().IsMatch(line.Text))];
    }

    [GeneratedRegex(@"LOG:  (\w{5}: )?received (smart|fast|immediate) shutdown request")]
    private static partial Regex ShutdownRequest();

    [GeneratedRegex(ArchiveCommandEnded)]
    private static partial Regex ArchiverFailure();

    [GeneratedRegex(ArchiveCommandEnded + @"|ERROR: \[\d+\]|\[\w+Error\]|pgbackrest: (command )?not found")]
    private static partial Regex OfArchiver();

    // A server also logs the clients that it refuses or ends. Patroni quotes those errors after "failed: ".
    [GeneratedRegex(@"(?<!failed: )(FATAL|PANIC):  (?!(\w{5}: )?(the database system is|terminating ))")]
    private static partial Regex Failure();

    [GeneratedRegex(@"LOG:  (\w{5}: )?(starting PostgreSQL|redirecting log output)")]
    private static partial Regex Beginning();

    [GeneratedRegex(@"LOG:  (\w{5}: )?(starting PostgreSQL|database system is shut down)")]
    private static partial Regex BeginningOrEnd();
}
