using System.Buffers;

namespace ZabbixDR.Engine.PgBackRest.Output;

/// <summary>
/// The first line of a pgBackRest log message. On standard output it begins with time and process, on standard error it
/// does not (logPre and logPost in src/common/log.c). Further lines of the same message are indented.
/// </summary>
/// <param name="Time">When it was written; null if the line has no time.</param>
/// <param name="Level">The log level: ERROR, WARN, INFO, DETAIL, …</param>
/// <param name="Code">The error code; null if it is not an error.</param>
/// <param name="Text">The message.</param>
internal sealed partial record ConsoleLine(DateTimeOffset? Time, string Level, int? Code, string Text)
{
    /// <summary>A shell function that filters as <see cref="Split"/> does. The answer may be binary.</summary>
    public const string WithoutWarnings =
        """without_warnings() { LC_ALL=C sed -e '/^[-0-9 :.]*P00 *WARN: /d' -e :rest -e 'n; b rest' "$@"; }""";

    private const string TimeFormat = "yyyy-MM-dd HH:mm:ss.fff";

    /// <summary>Reads a line; null if it is not the first line of a message.</summary>
    public static ConsoleLine? Read(string line)
    {
        var match = Header().Match(line);
        if (!match.Success)
        {
            return null;
        }

        var (time, code) = (match.Groups["time"], match.Groups["code"]);
        return new ConsoleLine(
            time.Success ? ReadTime(time.ValueSpan) : null,
            match.Groups["level"].Value,
            code.Success ? int.Parse(code.ValueSpan, CultureInfo.InvariantCulture) : null,
            match.Groups["text"].Value);
    }

    /// <summary>The last error in a log, with its indented lines but not its hints; null if there is none.</summary>
    public static ConsoleLine? LastError(IEnumerable<string> log)
    {
        var lines = log.ToList();
        var at = lines.FindLastIndex(line => Read(line) is { Level: "ERROR" or "ASSERT" });
        var more = lines.Skip(at + 1).TakeWhile(line => line.StartsWith(' ')).Select(line => line.Trim())
            .Where(line => !line.StartsWith("HINT:", StringComparison.Ordinal));
        return at >= 0 && Read(lines[at]) is { } first
            ? first with { Text = string.Join(' ', more.Prepend(first.Text)) }
            : null;
    }

    /// <summary>
    /// Separates an answer on standard output from the warnings before it. pgBackRest prints configuration warnings
    /// there before it has read its log options (src/common/log.c starts with the console at level warn).
    /// </summary>
    /// <param name="output">Standard output. A JSON answer is one line of any length and is not copied.</param>
    public static (IReadOnlyList<string> Warnings, ReadOnlySequence<byte> Answer) Split(ReadOnlySequence<byte> output)
    {
        var warnings = new List<string>();
        var reader = new SequenceReader<byte>(output);
        while (reader.TryPeek(out var first) && first is not ((byte)'[' or (byte)'{'))
        {
            var answer = reader.UnreadSequence;
            if (!reader.TryReadTo(out ReadOnlySequence<byte> line, (byte)'\n'))
            {
                line = answer;
                reader.AdvanceToEnd();
            }

            if (Read(Encoding.UTF8.GetString(line)) is not { Level: "WARN" } warning)
            {
                return (warnings, answer);
            }

            warnings.Add(warning.Text);
        }

        return (warnings, reader.UnreadSequence);
    }

    /// <summary>The answer of <see cref="Split"/> as text.</summary>
    public static string AnswerOf(CommandResult result) => Encoding.UTF8.GetString(Split(result.Bytes).Answer);

    private static DateTimeOffset? ReadTime(ReadOnlySpan<char> text) =>
        DateTimeOffset.TryParseExact(
            text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;

    [GeneratedRegex(@"^(?:(?<time>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3}) )?(?:P\d+ +)?"
        + @"(?<level>ASSERT|ERROR|WARN|INFO|DETAIL|DEBUG|TRACE): (?:\[(?<code>\d{3})\]: )?(?<text>.*)$")]
    private static partial Regex Header();
}
