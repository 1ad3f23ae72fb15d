namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>
/// Finds the kept sets after which the WAL has expired. PostgreSQL takes that gap for the end of the archive, and
/// reports no error. So such a set is used only for a target that is known to be before the gap.
/// </summary>
internal sealed class KeptSetEnds(RecoveryWindows windows)
{
    /// <summary>The set at whose end the WAL of a window has expired; null if the WAL continues.</summary>
    public PgBackRestBackup? Of(PgRecoveryWindow window) => windows.Spans
        .Where(span => span.Window.Repository == window.Repository && span.Window.Timeline == window.Timeline)
        .Where(span => span.Window.Sets.Contains(window.Sets[0]))
        .Select(EndOf).FirstOrDefault();

    /// <summary>The set that a search names, or the last one before its time; null if there is no such end.</summary>
    public PgBackRestBackup? MeantBy(RecoverySearch search)
    {
        var spans = windows.Spans.Where(span => span.Window.Branch != PgTimelineBranch.EarlierDatabase
            && span.Window.Repository == (search.Repository ?? span.Window.Repository)).ToList();
        if (search.Set is { } label)
        {
            var own = spans.FindAll(span => span.Window.Sets.Contains(label));
            return own.TrueForAll(span => EndOf(span) is not null)
                ? own.SelectMany(span => span.Span.Backups).FirstOrDefault(set => set.Label == label)
                : null;
        }

        var last = spans.SelectMany(span => span.Span.Backups)
            .Where(set => search.Target.Kind == RecoveryTargetKind.Latest || set.StoppedAt <= search.Target.AsTime)
            .MaxBy(set => set.StoppedAt);
        return last is null ? null : MeantBy(search with { Set = last.Label, Repository = last.Repository });
    }

    // A recovery from the set begins a timeline at its end. The WAL of that timeline follows it without a gap.
    private static PgBackRestBackup? EndOf(WindowSpan span) =>
        span.Span.Backups[^1] is { IsPastRetention: true } set
        && span.Archive.NeededBy(set)?.Last.Number == span.Span.Last.Number
            ? set
            : null;
}
