using ZabbixDR.Engine.Checks;

namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>The verdict, what to fix first, and all results.</summary>
internal static class ChecksSection
{
    // The job Readiness runs every hour.
    private static readonly TimeSpan s_current = TimeSpan.FromHours(1);

    public static Html Verdict(DrReadinessSummary summary, ReportFacts facts)
    {
        var (tone, word, meaning) = summary.Verdict switch
        {
            DrReadinessVerdict.Ready => (Tone.Good, "Ready", "The deployment could be recovered now."),
            DrReadinessVerdict.ReadyWithWarnings => (
                Tone.Warning,
                "Ready, with warnings",
                "A recovery would work, but it may take longer, lose more or need manual work."),
            DrReadinessVerdict.NotReady => (
                Tone.Bad, "Not ready", "A recovery would not work, or the next failure would prevent it."),
            _ => (Tone.Unknown, "Not known", "Not all checks could be done, so a recovery may or may not work."),
        };
        var given = summary.Checks.ToLookup(check => check.Id);
        var missing = ReadinessChecks.IdsOf(facts.Topology).Where(id => !ReadinessSummary.IsWhole([.. given[id]]))
            .Select(id => given.Contains(id) ? $"{id} (in part)" : id).ToList();
        var checkedAt = facts.CheckedAt ?? facts.At;
        var isOld = facts.At - checkedAt > s_current;
        if (missing.Count > 0 && summary.IsReady)
        {
            (tone, word, meaning) = (Tone.Unknown, "Partly checked", "The checks that ran found no failure.");
        }
        else if (isOld && summary.IsReady)
        {
            (tone, word, meaning) = (Tone.Unknown, "Checked earlier", "The checks found no failure then.");
        }

        (int Count, string Name)[] counts =
        [
            (summary.FailCount, "failed"), (summary.ErrorCount, "not known"), (summary.WarnCount, "with a warning"),
            (summary.AcceptedCount, "accepted"), (summary.PassCount, "passed"), (summary.SkippedCount, "skipped"),
        ];
        var results = string.Join(", ", counts.Where(one => one.Count > 0).Select(one => $"{one.Count} {one.Name}"));
        return $"""
            <div class="verdict {tone.Class}"><strong>{tone.Sign} {word}</strong>
            <p>{meaning} Results: {results}.</p>
            {Html.If(isOld, $"<p>The checks ran at {checkedAt}, {Ages.Text(facts.At - checkedAt)} ago.</p>")}
            {Html.If(missing.Count > 0, $"<p><small>Not checked: {string.Join(", ", missing)}.</small></p>")}</div>
            """;
    }

    /// <summary>The findings in their order. The same words of several checks or nodes stand once.</summary>
    public static List<List<DrCheck>> Merged(IEnumerable<DrCheck> findings) =>
    [
        .. findings.GroupBy(one => (one.Status, one.Finding, one.Remediation, one.AcceptedReason, one.AcceptedUntil))
            .Select(same => same.ToList()),
    ];

    public static Html Findings(IEnumerable<List<DrCheck>> merged) =>
        $"<ol class=\"findings\">{merged.Select(Finding)}</ol>";

    public static Html All(DrReadinessSummary summary) => Html.Table(
        ["Status", "Check", "Node", "Finding"],
        summary.Checks.Select(Html[] (check) =>
        [
            $"{Tone.Tag(check.Status)}{Html.If(check.IsAccepted, $" <small>accepted</small>")}",
            $"<code>{check.Id}</code>",
            $"<span class=\"id\">{check.Node}</span>",
            $"{Html.If(check.Title is not null, $"<small>{check.Title}:</small> ")}{Html.Words(check.Finding)}",
        ]));

    private static Html Finding(List<DrCheck> same)
    {
        var check = same[0];
        var nodes = string.Join(", ", same.Select(one => one.Node).OfType<string>().Distinct());
        var ids = string.Join(", ", same.Select(one => one.Id).Distinct());
        var remedy = Html.Words(check.Remediation);
        var acceptance = Html.Of($"""
            <p><b>{(check.IsAccepted ? "Accepted" : "Was accepted")} until {check.AcceptedUntil ?? default}:</b>
            {check.AcceptedReason}</p>
            """);
        return $"""
            <li class="finding {Tone.Of(check.Status).Class}">
            <p>{Tone.Tag(check.Status)} <code><b>{Html.Words(ids)}</b></code> <small>{Html.Words(nodes)}</small></p>
            <p class="text">{Html.Words(check.Finding)}</p>
            {Html.If(check.Remediation is not null, $"<p class=\"text\"><b>What to do:</b> {remedy}</p>")}
            {Html.If(check.CausedBy is not null, $"<p><small>Fix <code>{check.CausedBy}</code> first.</small></p>")}
            {Html.If(check.AcceptedUntil is not null, acceptance)}</li>
            """;
    }
}
