using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>The recovery windows of each repository on a time axis, with the gaps between them.</summary>
internal static class WindowsSection
{
    private const int Lane = 30;

    public static Html Of(ReportFacts facts)
    {
        var unread = Tone.Unread(facts.RepositoriesUnread);
        if (facts.Windows.Count == 0)
        {
            return facts.RepositoriesUnread.Count > 0
                ? unread
                : Html.Of($"<p class=\"note bad\">There is no time to which the database could be recovered.</p>");
        }

        // A set past the retention is one moment, maybe years ago, so only the table has it.
        var drawn = facts.Windows.Where(window => !window.IsPastRetention);
        var axis = new TimeAxis([facts.At, .. drawn.SelectMany(one => new[] { one.From, one.UpperEdge })]);
        var repositories = facts.Windows.GroupBy(window => window.Repository).OrderBy(one => one.Key);
        return $"""
            <p>The database can be recovered to any time within a solid bar.</p>{unread}
            <p class="legend"><span class="key current"></span>current timeline
            <span class="key other"></span>other timeline or database <span class="key gap"></span>gap
            <span class="key set"></span>backup</p>
            {repositories.Select(windows => Repository(facts, axis, windows.Key, [.. windows]))}
            """;
    }

    /// <summary>
    /// The times since the first window that no window of the cluster's own history covers. The time after a window
    /// that still grows is no gap: its WAL is on its way. Windows past the retention do not count.
    /// </summary>
    public static IEnumerable<PgTimeRange> Gaps(IEnumerable<PgRecoveryWindow> windows, DateTimeOffset now)
    {
        DateTimeOffset? covered = null;
        var own = windows.Where(one => one.Branch is not (PgTimelineBranch.Stray or PgTimelineBranch.EarlierDatabase));
        foreach (var window in own.Where(one => !one.IsPastRetention).OrderBy(one => one.From))
        {
            if (covered is { } before && before < window.From)
            {
                yield return new PgTimeRange(before, window.From);
            }

            var grows = window is { IsCurrent: true } or { Branch: PgTimelineBranch.Unknown, Hole: null };
            var end = grows ? DateTimeOffset.MaxValue : window.UpperEdge;
            covered = covered > end ? covered : end;
        }

        if (covered is { } last && last < now)
        {
            yield return new PgTimeRange(last, now);
        }
    }

    private static Html Repository(ReportFacts facts, TimeAxis axis, int number, List<PgRecoveryWindow> all)
    {
        var windows = all.FindAll(window => !window.IsPastRetention);
        var gaps = Gaps(windows, facts.At).ToList();
        var lanes = windows.OrderBy(one => one.Branch).Select(one => (one.Branch, one.Timeline)).Distinct().ToList();
        var height = (lanes.Count * Lane) + 6;
        var bars = windows.Select(window =>
        {
            var y = 8 + (Lane * lanes.IndexOf((window.Branch, window.Timeline)));
            var sets = facts.Backups.Where(set => set.Repository == number && window.Sets.Contains(set.Label));
            var kind = window.Branch == PgTimelineBranch.Current ? "current" : "other";
            return Html.Of($"{Bar(axis, kind, window.From, window.UpperEdge, y)}{sets.Select(set => Dot(set, y))}");
        });
        var rows = all.Select(window => (window.From, Cells: Row(window)))
            .Concat(gaps.Select(gap => (gap.From, Cells: Row(gap, windows))))
            .OrderByDescending(row => row.From);
        var figure = Html.Of($"""
            <figure><figcaption>Repository {number}</figcaption>
            <svg height="{height + 24}" role="img" aria-label="Recovery windows of repository {number}">
            {axis.Draw(height)}{bars}{gaps.Select(gap => Bar(axis, "gap", gap.From, gap.To, 8))}</svg></figure>
            """);
        var onlyPast = Html.Of(
            $"<p class=\"note bad\">Repository {number} restores only backups past the retention.</p>");
        return $"""
            {(windows.Count > 0 ? figure : onlyPast)}
            {Html.Table(["Range", "From", "To", "Length", "Note"], rows.Select(row => row.Cells))}
            """;

        Html Dot(PgBackRestBackup set, int y) => $"""
            <circle class="set" cx="{axis.At(RecoverySpan.SurelyStopped(set))}%" cy="{y + 10}"
            r="{(set.Type == PgBackRestBackupType.Full ? 5 : 2.5)}"><title>{set.Label}</title></circle>
            """;
    }

    // A gap of seconds in weeks must still be seen.
    private static Html Bar(TimeAxis axis, string kind, DateTimeOffset from, DateTimeOffset to, int y) => $"""
        <rect class="{kind}" x="{axis.At(from)}%" y="{y}" height="20"
        width="{Math.Max(axis.At(to) - axis.At(from), 0.8)}%"/>
        """;

    private static Html[] Row(PgRecoveryWindow window)
    {
        var (tone, branch) = window.Branch switch
        {
            not PgTimelineBranch.EarlierDatabase when window.IsPastRetention => (Tone.Plain, ""),
            PgTimelineBranch.Current => (Tone.Good, "The current timeline."),
            PgTimelineBranch.Left => (Tone.Plain, "The database has left this timeline."),
            PgTimelineBranch.EarlierDatabase =>
                (Tone.Plain, "An earlier database: only its own version of PostgreSQL can recover it."),
            PgTimelineBranch.Stray => (Tone.Warning, "Not in the history of the database."),
            _ => (Tone.Unknown, "It is not known whether the database is on this timeline."),
        };
        var sets = string.Join(", ", window.Sets);
        var end = window.IsPastRetention
            ? Html.Of($" Past the retention: <code>{sets}</code>. The later WAL has expired, as intended.")
            : Html.If(window.WhyBound is not null, $" The last commit can be earlier: {window.WhyBound}.");
        return
        [
            tone.Tag(window.IsPastRetention ? "Kept" : $"Timeline {window.Timeline}"),
            $"{window.From}",
            $"{window.UpperEdge}",
            Html.Whole(Ages.Text(window.UpperEdge - window.From)),
            $"{branch}{end}",
        ];
    }

    private static Html[] Row(PgTimeRange gap, List<PgRecoveryWindow> windows)
    {
        var missing = windows.Find(window => window.UpperEdge == gap.From && window.Hole is not null)?.Hole;
        return
        [
            Tone.Bad.Tag("Gap"),
            $"{gap.From}",
            $"{gap.To}",
            Html.Whole(Ages.Text(gap.To - gap.From)),
            missing is null
                ? Html.Of($"No backup and WAL can recover to these times.")
                : Html.Of($"WAL segment <code>{missing}</code> is missing."),
        ];
    }
}
