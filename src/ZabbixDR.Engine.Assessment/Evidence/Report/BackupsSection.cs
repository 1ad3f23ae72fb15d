using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>Size and duration of the backups over time, and the kept ones.</summary>
internal static class BackupsSection
{
    private const int Top = 20;
    private const int Bottom = 110;
    private const int MostListed = 7;

    public static Html Of(ReportFacts facts)
    {
        var unread = Tone.Unread(facts.RepositoriesUnread);
        if (facts.Backups.Count == 0)
        {
            return facts.RepositoriesUnread.Count > 0
                ? unread
                : Html.Of($"<p class=\"note bad\">There is no backup.</p>");
        }

        // A set from years ago would squeeze all recent ones into one line.
        var recent = facts.Backups.Where(set => !set.IsPastRetention).ToList();
        var axis = new TimeAxis([facts.At, .. recent.Select(set => set.StoppedAt)]);
        var charts = recent.GroupBy(set => set.Repository).OrderBy(sets => sets.Key).Select(sets => Html.Of($"""
            <div class="pair">
            {Chart($"Size in repository {sets.Key}", axis, [.. sets], set => set.RepositoryBackupSize, Size)}
            {Chart($"Duration in repository {sets.Key}", axis, [.. sets], set => set.Duration.Ticks, Duration)}</div>
            """));
        var newest = facts.Backups.OrderByDescending(set => set.StoppedAt).Take(MostListed);
        return $"""
            {unread}{charts}
            <p class="legend"><span class="key full"></span>full
            <span class="key part"></span>differential or incremental</p>
            {Html.Table(["Backup", "Type", "Repository", "Ended", "Took", "Stored", "Database"], newest.Select(Row))}
            {Html.If(facts.Backups.Count > MostListed, $"<p>The newest {MostListed} of {facts.Backups.Count}.</p>")}
            {Kept([.. facts.Backups.Where(set => set.IsKept || set.IsPastRetention)], facts)}
            """;
    }

    private static Html? Kept(List<PgBackRestBackup> sets, ReportFacts facts)
    {
        var rows = sets.OrderByDescending(set => set.StoppedAt)
            .Select(Html[] (set) => [.. KeptRow(set), Restored(facts.OfKeptSets.Of(set), facts.At)]);
        var table = Html.Table(
            ["Kept backup", "Repository", "Ended", "Kept until", "Why", "Restores to", "Last restored"], rows);
        return Html.If(sets.Count > 0, table);
    }

    private static Html Restored(DrillRecords drills, DateTimeOffset now)
    {
        var none = drills.Failures.Count == 0 ? "No record" : "Unknown";
        var passed = drills.PassedAt(null) is { } time ? Html.Of($"{time}") : Html.Whole(none);
        var hasFailed = drills.Newest(null, now).Drill?.FailedChecks is not null;
        return $"{passed} {Html.If(hasFailed, Tone.Bad.Tag("Last drill failed"))}";
    }

    private static Html[] KeptRow(PgBackRestBackup set) =>
    [
        $"<code>{set.Label}</code>{Html.If(set.IsOfEarlierDatabase, $" {Tone.Plain.Tag("Earlier database")}")}",
        $"{set.Repository}",
        $"{set.StoppedAt}",
        set switch
        {
            { KeptUntil: { } until } => Html.Of($"{until}"),
            { IsKept: true } => Html.Whole("Indefinitely"),
            _ => Html.Whole("The next expiry"),
        },
        $"{set.KeepReason ?? "no longer kept"}",
        $"{(set.IsPastRetention ? "Its own end only" : "See the recovery windows")}",
    ];

    private static Html Chart(
        string title,
        TimeAxis axis,
        List<PgBackRestBackup> sets,
        Func<PgBackRestBackup, long> measure,
        Func<long, string> text)
    {
        var most = sets.Max(measure);
        var width = Math.Clamp(120 / sets.Count, 1, 8);
        var bars = sets.OrderByDescending(measure).Select(set =>
        {
            var x = axis.At(set.StoppedAt);
            var height = Math.Max(2, (Bottom - Top) * (double)measure(set) / Math.Max(most, 1));
            var kind = set.Type == PgBackRestBackupType.Full ? "full" : "part";
            return Html.Of($"""
                <line class="{kind}" x1="{x}%" x2="{x}%" y1="{Bottom}" y2="{Bottom - height}"
                stroke-width="{width}"><title>{set.Label}: {text(measure(set))}</title></line>
                """);
        });
        return $"""
            <figure><figcaption>{title}</figcaption><svg height="{Bottom + 24}" role="img" aria-label="{title}">
            {axis.Draw(Bottom)}<line class="grid" x1="0" x2="100%" y1="{Top}" y2="{Top}"/>
            <text x="0" y="{Top - 6}">{text(most)}</text>{bars}</svg></figure>
            """;
    }

    private static string Size(long bytes) => ByteSize.ToText(bytes);

    private static string Duration(long ticks) => Ages.Text(TimeSpan.FromTicks(ticks));

    private static Html[] Row(PgBackRestBackup set) =>
    [
        $"<code>{set.Label}</code> {(set.IsOutsideHistory
            ? Tone.Plain.Tag("Outside the history")
            : Html.If(set.IsDamaged, Tone.Bad.Tag("Damaged")))}",
        $"{set.Type.ToString()}{Html.If(set.IsOfEarlierDatabase, $" {Tone.Plain.Tag("Earlier database")}")}",
        $"{set.Repository}",
        $"{set.StoppedAt}",
        Html.Whole(Ages.Text(set.Duration)),
        Html.Whole(Size(set.RepositoryBackupSize)),
        Html.Whole(Size(set.DatabaseSize)),
    ];
}
