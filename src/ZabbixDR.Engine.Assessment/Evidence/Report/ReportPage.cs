using ZabbixDR.Engine.Checks;

namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>The report as one page. It has no script, and its policy forbids the browser to load anything.</summary>
internal static class ReportPage
{
    // All failures stand at the top. Warnings fill that list up to this length, and the others follow the pictures.
    private const int LeastAtTop = 3;

    public static string Of(ReportFacts facts)
    {
        var summary = ReadinessSummary.Of(facts.Checks);
        var findings = ChecksSection.Merged(summary.Findings);
        var first = Math.Max(LeastAtTop, findings.Count(same => same[0].Status != CheckStatus.Warn));
        var version = typeof(ReportPage).Assembly.GetName().Version?.ToString(3);
        Html?[] sections =
        [
            Findings("Fix first", [.. findings.Take(first)]),
            Html.If(findings.Count > first, $"<p><a href=\"#more\">More warnings</a> follow the recoveries.</p>"),
            Section(SitesSection.Heading(facts.Topology), SitesSection.Of(facts)),
            Section("Recovery windows", WindowsSection.Of(facts)),
            Section("Backups", BackupsSection.Of(facts)),
            Section("Recovery objectives", ObjectivesSection.Of(facts)),
            Section("Restore drills", RunsSection.Drills(facts)),
            Section("Recoveries", RunsSection.Runs(facts)),
            Html.Of($"<div id=\"more\">{Findings("More warnings", [.. findings.Skip(first)])}</div>"),
            Findings("Accepted findings", ChecksSection.Merged(summary.Accepted)),
            Section("All checks", ChecksSection.All(summary)),
        ];
        return Html.Of($"""
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{facts.Topology.Name}: disaster recovery report</title>
            <style>
            {Html.Embedded("report.css")}</style>
            </head>
            <body>
            <header><h1>{facts.Topology.Name}: disaster recovery report</h1>
            <p>{facts.At} UTC, by ZabbixDR {version}. All times are in UTC.</p></header>
            {ChecksSection.Verdict(summary, facts)}
            {sections}</body>
            </html>

            """).ToString();
    }

    private static Html? Findings(string heading, List<List<DrCheck>> merged) =>
        Html.If(merged.Count > 0, Section(heading, ChecksSection.Findings(merged)));

    private static Html Section(string heading, Html content) => $"<section><h2>{heading}</h2>\n{content}</section>";
}
