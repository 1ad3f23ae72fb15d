using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>The recovery windows, and the data that they were computed from.</summary>
/// <param name="Windows">The windows, by repository and timeline.</param>
/// <param name="Backups">The backup sets of all repositories that could be read.</param>
/// <param name="Failures">
/// One for each repository that could not be read. The windows of that repository are missing.
/// </param>
public sealed record RecoveryWindows(
    IReadOnlyList<PgRecoveryWindow> Windows,
    IReadOnlyList<PgBackRestBackup> Backups,
    IReadOnlyList<DrException> Failures)
{
    /// <summary>The repository listings.</summary>
    internal RepositoriesRead Read { get; init; } = new(null, [], [], null);

    /// <summary>The windows, each with its WAL.</summary>
    internal IReadOnlyList<WindowSpan> Spans { get; init; } = [];

    /// <summary>Why the cluster's current timeline is unknown; null if it is known.</summary>
    internal string? WhyUnknown { get; init; }

    /// <summary>The timeline because of which the current one is unknown; null if there is none.</summary>
    internal LaterTimeline? Later { get; init; }

    /// <summary>The major version of the programs that a recovery uses; null if it is not known.</summary>
    internal int? PostgresVersion { get; init; }

    /// <summary>The unit of a single server; null for a cluster.</summary>
    internal string? ServerUnit { get; init; }

    /// <summary>Whether a timeline may have begun with the promotion of a standby.</summary>
    internal bool HasFailovers { get; init; }

    /// <summary>
    /// The windows in the archive of a set. Each database counts its timelines from 1, so their numbers mean nothing in
    /// another archive.
    /// </summary>
    internal IEnumerable<WindowSpan> SpansOf(PgBackRestBackup set) =>
        Spans.Where(span => span.Window.Repository == set.Repository && span.Archive.DatabaseId == set.DatabaseId);

    /// <summary>The window that has the backup set of a path; null if none ends on its timeline.</summary>
    internal WindowSpan? SpanOf(RecoveryPath path) => SpansOf(path.Set)
        .FirstOrDefault(span => span.Window.Timeline == path.Timeline && span.Window.Sets.Contains(path.Set.Label));

    /// <summary>Whether all WAL of a path was listed, up to a segment that was archived after its target.</summary>
    internal bool HasListed(RecoveryPath path, RecoveryTarget target)
    {
        if (!Read.IsPartial || path.Gap is not null || SpanOf(path) is not { Archive: var archive } span)
        {
            return !Read.IsPartial;
        }

        var stop = PgLsn.Parse(path.Set.LsnStop!);
        var end = target.Kind == RecoveryTargetKind.Immediate ? stop : path.At ?? target.AsLsn;
        var unlisted = VerifySegments.Of(span, path, target)
            .TakeWhile(segment => !(segment.Number > end?.Position / archive.SegmentSize))
            .FirstOrDefault(segment => archive.IsUnlisted(segment) || IsAfterTarget(segment));
        return !archive.IsUnlisted(unlisted);

        bool IsAfterTarget(WalSegment segment) => segment.Number > stop.Position / archive.SegmentSize
            && archive.Segments.GetValueOrDefault(segment)?.Time > target.AsTime?.AddMinutes(1);
    }

    /// <summary>The window that reaches furthest along a path; null if none ends on its timeline.</summary>
    internal WindowSpan? LastSpanOf(RecoveryPath path) =>
        SpansOf(path.Set).Where(span => span.Window.Timeline == path.Timeline).MaxBy(span => span.Window.ToLsn);

    /// <summary>The backup sets of a window.</summary>
    internal IEnumerable<PgBackRestBackup> SetsOf(PgRecoveryWindow window) =>
        Backups.Where(backup => backup.Repository == window.Repository && window.Sets.Contains(backup.Label));

    /// <summary>
    /// What a recovery to the gap at the end of a window loses. If the last commit is not known, the upper edge is the
    /// time of an upload, which after an outage of the storage is much later.
    /// </summary>
    internal string LostAtGap(PgRecoveryWindow window)
    {
        var (edge, kept) = (TargetTime.Text(window.UpperEdge), SetsOf(window).Max(RecoverySpan.SurelyStopped));
        return window.UpperEdgeIs == PgWindowEdge.Exact || window.UpperEdge <= kept
            ? $"what was committed after {edge}"
            : $"what was committed after an unknown time between {TargetTime.Text(kept)}, when the last backup "
                + $"ended, and {edge}, when the WAL before the gap was archived";
    }
}
