using System.Text.RegularExpressions;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>An error in the log of Patroni, PostgreSQL, pgBackRest, etcd or Zabbix.</summary>
/// <param name="Line">The line, with its time.</param>
/// <param name="IsPermanent">Whether each new attempt of the service fails in the same way.</param>
internal sealed partial record ServiceError(string Line, bool IsPermanent)
{
    private const int Longest = 600;

    /// <summary>Whether a standby has replayed all of the archive, and cannot stream.</summary>
    public bool IsOfStream => Line.Contains("to the primary server", StringComparison.Ordinal)
        || Line.Contains("WAL stream", StringComparison.Ordinal);

    /// <summary>Finds the last error that names a cause, or else the last one; null if there is none.</summary>
    public static ServiceError? In(IReadOnlyList<string> log)
    {
        var lines = log.Select(AsText).Where(line => !Harmless().IsMatch(line)).ToList();
        var permanent = lines.FindLast(Permanent().IsMatch);
        if ((permanent ?? lines.FindLast(Cause().IsMatch) ?? lines.FindLast(Symptom().IsMatch)) is not { } found)
        {
            return null;
        }

        var text = Password().Replace(found.Trim(), "$1***");
        return new(text.Length > Longest ? $"{text[..Longest]}…" : text, permanent is not null);
    }

    // Of PostgreSQL's csvlog and jsonlog, only time, severity and message: other fields have the query.
    private static string AsText(string line) =>
        Structured().Match(line) is { Success: true } record ? record.Result("${time} ${level}:  ${text}") : line;

    [GeneratedRegex(
        """
        ^(?<time>\d{4}-[^,]+),.*?,(?<level>[A-Z]+),[0-9A-Z]{5},"(?<text>(?:[^"]|"")*)
        | ^\{"timestamp":"(?<time>[^"]+)".*?"error_severity":"(?<level>\w+)".*?"message":"(?<text>(?:[^"\\]|\\.)*)
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Structured();

    // Every start and stop logs the first ones. The others may quote the data of users.
    [GeneratedRegex(
        "the database system is (starting|shutting|not yet|in recovery)|due to administrator command"
        + "|(ERROR|STATEMENT|DETAIL|CONTEXT):  |statement: |execute [^ ]+: ")]
    private static partial Regex Harmless();

    [GeneratedRegex(
        "FATAL: .*(could not (access file|load )|files are incompatible|contains errors|invalid permissions"
        + "|wrong ownership|private key file|locale)"
        + "|(to the primary server|pg_basebackup: error).*(password authentication failed|no pg_hba.conf entry)"
        + "|system ID mismatch|cluster ID mismatch|has already been bootstrapped|permanently removed from the cluster")]
    private static partial Regex Permanent();

    [GeneratedRegex(
        @"(FATAL|PANIC|CRITICAL): |ERROR: \[\d+\]|: error: |\w(Error|Exception): |forked off|Failed at step"
        + @"|""level"":""(error|fatal|panic)""| [EC] \| ")]
    private static partial Regex Cause();

    [GeneratedRegex(@"ERROR: |command failed|Failed with result|Assertion failed|""level"":""warn"".*""error""")]
    private static partial Regex Symptom();

    [GeneratedRegex(
        """((?:password|secret|cipher-pass)['"]?\s*[=:]\s*)(?:'[^']*'|"[^"]*"|\S+)""", RegexOptions.IgnoreCase)]
    private static partial Regex Password();
}
