namespace ZabbixDR.Engine.Runs.Waits.Logs;

/// <summary>A line of a log file, or of journalctl's format short-iso.</summary>
/// <param name="Header">The time and the process, which journalctl puts first; empty for a file.</param>
/// <param name="Text">What the program wrote.</param>
internal sealed partial record LogLine(string Header, string Text)
{
    /// <summary>The name under which the program logs to the journal; empty for a file.</summary>
    public string Program => JournalHeader().Match(Header).Groups["program"].Value;

    /// <summary>Why its words are not understood, as a clause; null if they are.</summary>
    public string? WhyUnread { get; init; }

    /// <summary>Whether it continues a record. journalctl prints a tab as eight spaces.</summary>
    public bool IsIndented => Text.StartsWith('\t') || Text.StartsWith("        ", StringComparison.Ordinal);

    public static LogLine Parse(string line)
    {
        var header = JournalHeader().Match(line).Value;
        return new(header, line[header.Length..]);
    }

    public override string ToString() => Header + Text;

    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\S+ (?<program>\S+)\[\d+\]: ")]
    private static partial Regex JournalHeader();
}
