using System.Text.RegularExpressions;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>Finds in a Zabbix server's log file why the server does not work.</summary>
internal static partial class ZabbixServerLog
{
    /// <summary>The last error since the server has started or reconnected; null if there is none.</summary>
    public static ServiceError? ErrorIn(string log)
    {
        // libpq reports each host of DBHost on a line of its own.
        var lines = NextHost().Replace(log, "; ").Split('\n').ToList();
        var errors = lines[(lines.FindLastIndex(Recovered().IsMatch) + 1)..]
            .Where(line => Error().IsMatch(line) && !OfMonitoredHost().IsMatch(line)).ToList();

        // While a server exits, its other processes log the effects.
        var found = errors.FindLast(Exit().IsMatch) ?? errors.LastOrDefault();
        return found is null ? null : ServiceError.Of(found, Permanent().IsMatch(found));
    }

    /// <summary>What to do about an error after a recovery.</summary>
    public static string RemedyFor(ServiceError error) => error switch
    {
        { Kind: FaultKind.LoginRefused } =>
            "The recovered database has another password for this role: set it with ALTER ROLE … PASSWORD …, "
            + "or correct DBPassword.",
        _ when error.Line.Contains("database version", StringComparison.Ordinal)
            || error.Line.Contains("upgrade", StringComparison.Ordinal) =>
            "The recovery target is older than an upgrade of Zabbix: install the old version again, or start a single "
            + "server to upgrade the database.",
        _ => "If it lasts, correct the cause on that node. The server then starts by itself; if not, start it.",
    };

    [GeneratedRegex(@"\n(\t.*\n)*(?=connection to server )")]
    private static partial Regex NextHost();

    [GeneratedRegex(@"Starting Zabbix Server|database connection re-established|Got signal \[signal:15")]
    private static partial Regex Recovered();

    // These are about one monitored object, and quote its values.
    [GeneratedRegex(
        @" on host ""| item ""|active checks|agent data|proxy ""|slow query: |error reason for |discovery rule """)]
    private static partial Regex OfMonitoredHost();

    [GeneratedRegex(
        "authentication failed|no pg_hba.conf entry|does not match|database upgrade (failed|in HA mode)"
        + "|Unable to start Zabbix")]
    private static partial Regex Permanent();

    [GeneratedRegex("Unable to start Zabbix|please increase|listener failed")]
    private static partial Regex Exit();

    // Matches after the process id, date and time: an error number of the database layer (Z3001), or a reason to exit.
    [GeneratedRegex(
        @"^\s*\d+:\d{8}:\d{6}\.\d{3} (\[Z\d{4}\] |.*(?:cannot |does not match|database upgrade|failed"
        + "|Unable to start Zabbix|please increase|HA manager error))")]
    private static partial Regex Error();
}
