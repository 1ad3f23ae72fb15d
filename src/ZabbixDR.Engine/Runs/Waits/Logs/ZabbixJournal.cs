namespace ZabbixDR.Engine.Runs.Waits.Logs;

/// <summary>The journal of a Zabbix server with LogType system or console.</summary>
internal static partial class ZabbixJournal
{
    /// <summary>
    /// Separates the server's log, in the format of its log file, from what systemd reports and what the program
    /// prints before it has opened its log.
    /// </summary>
    public static (string Log, IEnumerable<string> OfUnit) Split(IEnumerable<string> journal, bool isSyslog)
    {
        var lines = journal.Select(LogLine.Parse).ToLookup(line =>
            line.Program is "systemd" or ['(', ..] || (line.Header is not "" && OfStart().IsMatch(line.Text)));
        var log = lines[false].Select(line => isSyslog ? OfSyslog(line) : line.Text);
        return (string.Join('\n', log), lines[true].Select(line => line.ToString()));
    }

    // Syslog gets a message without process and time (src/libs/zbxlog/log.c), and journalctl indents its further lines.
    // The scripts of items and alerts belong to the same unit, and log under other names.
    private static string OfSyslog(LogLine line) => line.Program.StartsWith("zabbix_server", StringComparison.Ordinal)
        ? Header().Replace(line.Header, "$7:$1$2$3:$4$5$6.000 ") + line.Text
        : $"\t{line.Text.TrimStart()}";

    [GeneratedRegex(@"^\S*zabbix_server\w*( \[\d+\])?: ")]
    private static partial Regex OfStart();

    [GeneratedRegex(@"^(\d+)-(\d+)-(\d+)T(\d+):(\d+):(\d+).*\[(\d+)\]: ")]
    private static partial Regex Header();
}
