namespace ZabbixDR.Engine.Runs.Waits.Logs;

/// <summary>
/// A record of a log can have many lines, and quote statements with the errors of monitored hosts. Taken alone, such a
/// line would pass for the service's own error. So a log is split into records first. Of each, only the service's own
/// words remain, as in its plain format.
/// </summary>
internal static partial class LogRecords
{
    /// <param name="log">The end of a log, which may begin within a record.</param>
    /// <param name="isCsv">Whether it is known to be PostgreSQL's csvlog, even if no record begins in it.</param>
    public static IEnumerable<LogLine> Read(IEnumerable<string> log, bool isCsv = false)
    {
        var lines = log.Select(LogLine.Parse).Select(WithoutSyslogNumber).OfType<LogLine>().ToList();
        return isCsv || lines.Exists(PostgresRecord.BeginsCsv)
            ? Split(lines, PostgresRecord.BeginsCsv).SelectMany(PostgresRecord.ReadCsv)
            : Split([.. lines.Select(WithReason)], line => !line.IsIndented).SelectMany(ReadRecord);

        LogLine WithReason(LogLine line, int index) =>
            line with { Text = PostgresRecord.WithReason(line.Text, lines.ElementAtOrDefault(index + 1)?.Text) };
    }

    private static List<List<LogLine>> Split(List<LogLine> lines, Func<LogLine, bool> beginsRecord)
    {
        var records = new List<List<LogLine>>();
        foreach (var line in lines.SkipWhile(line => !beginsRecord(line)))
        {
            if (beginsRecord(line))
            {
                records.Add([]);
            }

            records[^1].Add(line);
        }

        return records;
    }

    private static IEnumerable<LogLine> ReadRecord(List<LogLine> record)
    {
        var first = record[0];
        if (OfEtcd().Match(first.Text) is { Success: true } entry)
        {
            var text = $"{entry.Groups["level"].Value.ToUpperInvariant()}: {entry.Groups["text"]}";
            var error = entry.Groups["error"].Success ? $": error: {entry.Groups["error"]}" : "";
            return [new(first.Header is "" ? $"{entry.Groups["time"]} " : first.Header, text + error)];
        }

        if (first.Text.StartsWith("{\"", StringComparison.Ordinal))
        {
            return JsonRecord.Read(first);
        }

        // pgBackRest gives the reasons for an error in further lines. Other programs have stack traces there.
        return OfPgBackRest().IsMatch(first.Text)
            ? record
            : PostgresRecord.ReadPlain(record) ?? [first with { Text = OtherLevel().Replace(first.Text, "$1$2: ") }];
    }

    // For syslog, PostgreSQL splits a record at each line end and after 900 bytes, and numbers the parts (elog.c).
    private static LogLine? WithoutSyslogNumber(LogLine line)
    {
        if (SyslogNumber().Match(line.Text) is not { Success: true } number || line.Program is "" or "patroni")
        {
            return line;
        }

        // log_line_prefix can begin with numbers too, but a severity follows those.
        var rest = line with { Text = line.Text[number.Length..] };
        var isPrefix = line.Program != "postgres" && PostgresRecord.ReadPlain([rest]) is not null;
        return number.Groups["part"].Value == "1" || isPrefix ? rest : null;
    }

    // The values json and console of log-format. The other fields have requests and stack traces.
    [GeneratedRegex(
        """
        ^(?:\{"level":"(?<level>\w+)","ts":"?(?<time>[^",]*).*?"msg":"(?<text>(?:[^"\\]|\\.)*)"
          | (?<time>\d{4}-\d\d-\d\dT\S+)\s+(?<level>[a-z]+)\s+(?:\S+\s+)?\S+\.go:\d+\s+(?<text>[^{]*[^{\s]))
        (?:.*?"error":\ ?"(?<error>(?:[^"\\]|\\.)*))?
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OfEtcd();

    [GeneratedRegex(@"^([\d :.-]*P\d+ +)?(ERROR: \[\d+\]|WARN: )")]
    private static partial Regex OfPgBackRest();

    // Patroni's log.format is free. These are the usual places of the level: "[ERROR] ", "ERROR - ", "ERROR | ".
    [GeneratedRegex(@"^([^\[]{0,50}?)\[?\b(INFO|WARNING|ERROR|CRITICAL)(?:\]:?| +[-|]) +")]
    private static partial Regex OtherLevel();

    [GeneratedRegex(@"^\[(?:\d+-)?(?<part>\d+)\] ")]
    private static partial Regex SyslogNumber();
}
