using ZabbixDR.Engine.Checks;

namespace ZabbixDR.Engine.Monitoring;

/// <summary>
/// The results of one check as one value. Monitoring does not follow single nodes: a result may name a node only while
/// it fails, and its problem would never close.
/// </summary>
/// <param name="Id">The id of the check.</param>
/// <param name="Status">The worst status that is not accepted.</param>
/// <param name="HasAccepted">Whether a finding is accepted.</param>
/// <param name="Text">One line: the status or "Accepted", a colon, the findings and their remedies.</param>
internal sealed record CheckMetric(string Id, CheckStatus Status, bool HasAccepted, string Text)
{
    // Both must fit into the name of a Zabbix event, which has 2048 characters.
    private const int LongestPart = 950;

    public static CheckMetric Of(string id, IEnumerable<DrCheck> results)
    {
        var summary = ReadinessSummary.Of(results);
        var status = summary switch
        {
            { Findings: [var worst, ..] } => worst.Status,
            _ when summary.SkippedCount == summary.Checks.Count => CheckStatus.Skipped,
            _ => CheckStatus.Pass,
        };
        var text = summary switch
        {
            { Findings: [_, ..] open } => $"{status}: {Found(open)}. Remedy: {Line(open.Select(Remedy), " ")}",
            { Accepted: [var first, ..] accepted } =>
                $"Accepted: {Found(accepted)}. Until {first.AcceptedUntil:u}: {Line([first.AcceptedReason], "")}",
            _ => $"{status}: {Found(summary.Checks)}",
        };
        return new CheckMetric(id, status, summary.AcceptedCount > 0, text);
    }

    private static string Remedy(DrCheck check) => check.Remediation ?? $"Run Test-DrReadiness {check.Id}.";

    private static string Found(IEnumerable<DrCheck> checks) => Line(
        checks.Select(check => $"{check.Node}{(check.Node is null ? "" : ": ")}{check.Finding.TrimEnd('.')}"), "; ");

    private static string Line(IEnumerable<string?> texts, string separator)
    {
        var line = SafeText.Of(string.Join(separator, texts.Distinct())).ReplaceLineEndings(" ");
        if (line.Length <= LongestPart)
        {
            return line;
        }

        return $"{line[..(char.IsHighSurrogate(line[LongestPart - 1]) ? LongestPart - 1 : LongestPart)]}…";
    }
}
