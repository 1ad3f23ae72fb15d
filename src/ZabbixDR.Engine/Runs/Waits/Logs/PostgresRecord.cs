namespace ZabbixDR.Engine.Runs.Waits.Logs;

/// <summary>Takes from a record of PostgreSQL what it says about the server, and nothing about a statement.</summary>
internal static partial class PostgresRecord
{
    private const string OtherLanguage = "PostgreSQL does not log in English; see lc_messages";

    // FATAL and PANIC, where src/backend/po translates them.
    private static readonly string[] s_translated =
    [
        "PANIK", "FATALE", "PANICO", "FATALT", "ВАЖНО", "ПАНИКА", "ФАТАЛЬНО", "ПАНІКА", "ფატალური", "პანიკა",
        "치명적오류", "손상", "致命错误", "比致命错误还过分的错误", "ÖLÜMCÜL (FATAL)", "KRİTİK",
    ];

    public static bool BeginsCsv(LogLine line) => line.Header is "" && Csv().IsMatch(line.Text);

    public static LogLine[] ReadCsv(List<LogLine> record)
    {
        var fields = Csv().Match(string.Join('\n', record)).Groups;
        var message = WithReason(fields["text"].Value, fields["detail"].Value)
            .Replace("\"\"", "\"", StringComparison.Ordinal);
        return Read($"{fields["time"]} ", fields["level"].Value, message);
    }

    /// <summary>
    /// Adds the detail that says why a file of pg_xact or the like cannot be used (slru.c): that tells damage from a
    /// wrong owner or a full disk. Other details may have values, and are left out.
    /// </summary>
    public static string WithReason(string message, string? detail) =>
        message.Contains("could not access status of transaction", StringComparison.Ordinal)
        && FileReason().Match(detail ?? "") is { Success: true } reason
            ? $"{message} ({reason.Groups[1]})"
            : message;

    /// <summary>Reads a record of the destination stderr or syslog; null if another program wrote it.</summary>
    public static LogLine[]? ReadPlain(List<LogLine> record)
    {
        var (header, text) = record[0];
        if (Severity().Match(text) is not { Success: true } level || level.Groups[1].Value == "INFO")
        {
            return null;
        }

        var lines = record.Skip(1).Select(line => line.Text).Prepend(text[(level.Index + level.Length)..]);
        return Read(header + text[..level.Index], level.Groups[1].Value, string.Join('\n', lines));
    }

    /// <summary>One line, or none for a record that ends no process and is not known to concern the server.</summary>
    public static LogLine[] Read(string prefix, string severity, string message)
    {
        var lines = message.Split('\n', StringSplitOptions.TrimEntries);
        var whole = new LogLine("", $"{prefix}{severity}:  {string.Join(' ', lines)}".TrimEnd());
        var withoutMessage = new LogLine("", $"{prefix}LOG:  ");
        return severity switch
        {
            "FATAL" or "PANIC" when !NotEnglish().IsMatch(Quoted().Replace(message, "")) => [whole],
            _ when severity is "FATAL" or "PANIC" || s_translated.Contains(severity) =>
                [whole with { WhyUnread = OtherLanguage }],
            "LOG" or "WARNING" when OfServer().IsMatch(message) => [new("", $"{prefix}{severity}:  {lines[0]}")],

            // Its time still shows that the log has gone on since an error.
            "LOG" => [withoutMessage],

            // In another encoding than UTF-8, an error cannot be told from a statement, which may have secrets.
            _ when severity.Contains('\uFFFD', StringComparison.Ordinal) =>
                [new("", $"{prefix}(not UTF-8)") { WhyUnread = OtherLanguage }],
            _ => [],
        };
    }

    // A field keeps its line breaks, and doubles its quotes (csvlog.c). So a line within one cannot match.
    [GeneratedRegex(
        """^(?<time>\d{4}-\d\d-\d\d [\w :.+-]+),(?:(?:"(?:[^"\n]|"")*"|[^",\n]*),){10}"""
        + """(?<level>[^,"]+),[0-9A-Z]{5},(?="(?:"")*(?!"))"(?<text>(?:[^"]|"")*)"""
        + """(?:","(?<detail>(?:[^"]|"")*))?""")]
    private static partial Regex Csv();

    [GeneratedRegex(@"(?:^|DETAIL:  )(Could not .*?)\.?$")]
    private static partial Regex FileReason();

    // Two spaces follow a severity in every language. Patroni's INFO has them too, before the output of a program.
    [GeneratedRegex(@"((?>[A-Z\u0080-\uFFFD]+)(?: \(FATAL\))?) ?:  ")]
    private static partial Regex Severity();

    // With log_error_verbosity=verbose, the SQLSTATE comes first.
    [GeneratedRegex(
        @"^(\w{5}: )?(could not |archiv(e|ing) |configuration file |new timeline |(check of )?private key "
        + "|started streaming WAL|database system is (ready|shut down)|starting PostgreSQL|redirecting log output"
        + @"|record with incorrect prev-link|received \w+ shutdown request)")]
    private static partial Regex OfServer();

    // Some languages keep the word FATAL, and jsonlog always does. Their letters or their commonest words tell them.
    [GeneratedRegex(
        @"[^\x00-\x7F]|(?<=^|\s)(nicht|konnte|das|der|wird|ist|bereits|pas|le|la|de|du|el|se|del|di|il|inte|nie)\s")]
    private static partial Regex NotEnglish();

    [GeneratedRegex("\"[^\"]*\"")]
    private static partial Regex Quoted();
}
