using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>The last restore drills and recoveries.</summary>
internal static class RunsSection
{
    private const int MostListed = 10;

    public static Html Drills(ReportFacts facts)
    {
        var drills = facts.Drills.OrderByDescending(one => one.Drill.StartedAt)
            .Select(one => Row(one.Node, one.Drill, facts.Database));
        var table = Html.Table(["Result", "Started", "Node", "Backup", "Target", "Took"], drills);
        var failed = facts.Status.Value?.FailedJobs.Where(job => job.Job == DrScheduledJob.RestoreDrill) ?? [];
        var records = new DrillRecords(facts.Drills, []);
        var isNone = records.PassedAt(facts.Database) is null && facts.DrillsUnread.Count == 0;
        var remedy = records.Newest(facts.Database, facts.At).Drill?.Remedy;
        return $"""
            {Html.If(facts.Drills.Count > 0, $"<p>The last passed and the last failed drill of each node.</p>{table}")}
            {Html.If(remedy is not null, $"<p class=\"note bad\"><b>The newest drill failed.</b> {remedy}</p>")}
            {Html.If(isNone, $"<p class=\"note warn\">No restore drill has passed yet. Run Invoke-PgRestoreDrill.</p>")}
            {failed.Select(Failure)}{Tone.Unread(facts.DrillsUnread)}
            """;
    }

    /// <summary>Whether a run is listed, by its place. One that waits for its operator is never cut off.</summary>
    public static bool IsListed(DrRunStatus status, int place) =>
        place < MostListed || status is DrRunStatus.Failed or DrRunStatus.Unfinished;

    public static Html Runs(ReportFacts facts)
    {
        var listed = facts.Runs.Where((run, at) => IsListed(run.Status, at)).ToList();
        var count = facts.Runs.Count + facts.OlderRuns;
        var table = Html.Table(["Result", "Started", "Recovery", "Steps", "Took", "By"], listed.Select(Row));
        return $"""
            {Html.If(listed.Count > 0, table)}
            {Html.If(count > listed.Count, $"<p>{listed.Count} of {count} runs.</p>")}
            {Html.If(listed.Count == 0 && facts.RunsUnread.Count == 0, $"<p>No recovery has run.</p>")}
            {Tone.Unread(facts.RunsUnread)}
            """;
    }

    private static Html Failure(DrSchedule job) =>
        $"<p class=\"note bad\"><b>The last scheduled drill did not pass.</b> {job.Message}</p>";

    private static Html[] Row(string node, TestedRestore drill, string? database) =>
    [
        drill.FailedChecks is null ? Tone.Good.Tag("Passed") : Tone.Bad.Tag("Failed"),
        $"{drill.StartedAt}",
        $"<span class=\"id\">{node}</span>",
        $"<code>{drill.Set}</code> {Html.If(!drill.IsOf(database), Tone.Plain.Tag("Earlier database"))}",
        $"{drill.Target}",
        Html.Whole(Ages.Text(drill.Elapsed)),
    ];

    private static Html[] Row(DrRun run)
    {
        var tone = run.Status switch
        {
            DrRunStatus.Succeeded => Tone.Good,
            DrRunStatus.Failed => Tone.Bad,
            DrRunStatus.Unfinished => Tone.Warning,
            _ => Tone.Plain,
        };
        var impact = Html.If(run.Impact is not null, $"<br>{run.Impact}");
        return
        [
            tone.Tag($"{run.Status}"),
            $"{run.StartedAt}",
            $"{run.Title}<br><small><code>{run.Id}</code>{impact}</small>",
            Html.Whole($"{run.Done} of {run.Steps.Count}"),
            Html.Whole((run.RecoveryTime ?? run.Elapsed) is { } elapsed ? Ages.Text(elapsed) : "not ended"),
            $"{run.Operator}",
        ];
    }
}
