using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Computes the recovery windows from the repository listings and the state of the cluster.</summary>
/// <param name="read">The listings and the state of the cluster.</param>
/// <param name="retention">The retention of a repository, by its number.</param>
/// <param name="set">The label of a backup set to include even if it is damaged; null for none.</param>
internal sealed class FindRecoveryWindows(RepositoriesRead read, Func<int, Retention> retention, string? set)
{
    /// <summary>Computes the windows.</summary>
    /// <param name="edge">Finds the last commit of a span.</param>
    public async Task<RecoveryWindows> RunAsync(
        Func<RepositoryContent, WalArchive, RecoverySpan, Task<WindowEdge>> edge)
    {
        var found = new List<WindowSpan>();
        var (whyUnknown, left) = (default(string), default(LaterTimeline));
        foreach (var content in read.Repositories)
        {
            foreach (var archive in content.Archives)
            {
                var (spans, current, why) = AfterRollback(content, SpansOf(content, archive));
                var record = RecordIn(content);
                if (current is { } own && LaterTimeline.Find(archive, record, read.Cluster, own, spans) is { } later)
                {
                    (left, current, why) = (later, null, $"the archive has timeline {later.Number} too");
                }

                whyUnknown ??= spans.Count == 0 ? null : why;
                foreach (var span in spans)
                {
                    var branch = BranchOf(span, content, archive, current);
                    var whole = branch == PgTimelineBranch.Current && span.Hole is null
                        ? span with { Hole = Unarchived(archive, span) }
                        : span;
                    var upper = await edge(content, archive, whole).ConfigureAwait(false);
                    found.Add(new WindowSpan(Describe(content, archive, whole, upper, branch), archive, whole));
                }
            }
        }

        var backups = read.Repositories.SelectMany(content => content.Backups);
        return new RecoveryWindows([.. found.Select(span => span.Window)], [.. backups], read.Failures)
        {
            Read = read,
            Spans = found,
            WhyUnknown = whyUnknown,
            Later = left,
        };
    }

    private (IReadOnlyList<RecoverySpan> Spans, int? Current, string? WhyUnknown) SpansOf(
        RepositoryContent content, WalArchive archive)
    {
        var usable = content.Backups
            .Where(backup => !StanzaContent.IsDamaged(backup, content.Backups) || backup.Label == set).ToList();
        var finder = new RecoverySpans(archive, usable);
        var spans = finder.Find();
        if (!IsNewest(content, archive))
        {
            return (spans, null, null);
        }

        var newest = content.Backups.Where(one => one.DatabaseId == archive.DatabaseId).MaxBy(one => one.StoppedAt);
        var record = RecordIn(content);
        var (current, why) = read.Cluster.In(
            archive.Ways,
            [.. spans.Select(span => span.Way.Timeline).Distinct()],
            timeline => HistoryRecord.For(archive.Ways[timeline], record) is null
                || (timeline != record?.Path?.Timeline && WasAbandonedBefore(newest, archive, timeline)));
        return (current is null ? spans : finder.Find(own: current), current, why);
    }

    private HistoryRecord? RecordIn(RepositoryContent content) =>
        HistoryRecord.In(content.Backups, content.Repository) is { } record
        && (read.Cluster.Unarchived is not { } unarchived || record.Path?.Timeline != unarchived)
            ? record
            : null;

    // After a rollback to before all sets of a repository, its only end is the timeline that was given up, and that
    // reaches furthest. So if no primary can be asked, the repository with a set for the new timeline decides.
    private (IReadOnlyList<RecoverySpan> Spans, int? Current, string? WhyUnknown) AfterRollback(
        RepositoryContent content, (IReadOnlyList<RecoverySpan> Spans, int? Current, string? Why) own)
    {
        if (read.Cluster.Primary is not null || own is not { Current: { } current, Spans: [var first, ..] })
        {
            return own;
        }

        foreach (var other in read.Repositories.Where(one => one.Repository != content.Repository))
        {
            if (other.ArchiveOf(first.Backups[0].SystemIdentifier) is { } theirs
                && SpansOf(other, theirs) is var (spans, decided, why) && !(decided <= current)
                && spans.Any(span => IsRollbackAfter(current, span)))
            {
                return (own.Spans, decided, why);
            }
        }

        return own;

        bool IsRollbackAfter(int timeline, RecoverySpan span) =>
            span.Way.Forks.Any(fork => fork.IsUndoing && fork.Timeline > timeline)
            && !own.Spans.SelectMany(one => one.Backups).Any(span.Way.Has);
    }

    // A point-in-time recovery ends with a set on a higher timeline, and nothing is archived to the old one since.
    // A set on a lower timeline proves nothing: a replaced server may have taken it.
    private static bool WasAbandonedBefore(PgBackRestBackup? newest, WalArchive archive, int timeline) =>
        newest is { LsnStop: not null } && newest.Timeline > timeline
        && archive.Segments.All(one => one.Key.Timeline != timeline || one.Value.Time <= newest.StoppedAt);

    // A major upgrade of PostgreSQL starts a new archive, in which the timelines start at 1 again.
    private bool IsNewest(RepositoryContent content, WalArchive archive) =>
        content.ArchiveOf(read.Cluster.SystemIdentifier)?.DatabaseId == archive.DatabaseId;

    private PgTimelineBranch BranchOf(
        RecoverySpan span, RepositoryContent content, WalArchive archive, int? current)
    {
        if (!IsNewest(content, archive))
        {
            return PgTimelineBranch.EarlierDatabase;
        }

        if (current is not { } timeline)
        {
            return PgTimelineBranch.Unknown;
        }

        if (span.Way.Timeline == timeline)
        {
            return PgTimelineBranch.Current;
        }

        var isAncestor = archive.Ways.TryGetValue(timeline, out var way) && way.Timelines.Contains(span.Way.Timeline);
        return isAncestor ? PgTimelineBranch.Left : PgTimelineBranch.Stray;
    }

    // An archive_command that always reports success leaves a hole at the end, which no later segment reveals. Every
    // segment that the primary has completed must be archived or waiting.
    private WalSegment? Unarchived(WalArchive archive, RecoverySpan span)
    {
        if (read.Cluster.Primary is not { } primary || read.Waiting is not { } waiting
            || read.OtherHistory is not null)
        {
            return null;
        }

        var finished = primary.Lsn.Position / archive.SegmentSize;
        for (var number = span.Last.Number + 1; number < finished; number++)
        {
            var segment = span.Way.At(number, archive.SegmentSize);
            var name = segment.Name(archive.SegmentSize);
            if (!archive.Uploading.Contains(segment) && waiting.All(file => file.Name != name))
            {
                return segment;
            }
        }

        return null;
    }

    private PgRecoveryWindow Describe(
        RepositoryContent content, WalArchive archive, RecoverySpan span, WindowEdge edge, PgTimelineBranch branch)
    {
        var expiry = RetentionExpiry.Next(content.Backups, retention(content.Repository), span.Backups, Clock.Now);
        var isCurrent = branch == PgTimelineBranch.Current && span.Hole is null && read.OtherHistory is null;
        return new PgRecoveryWindow
        {
            Stanza = span.Backups[0].Stanza,
            Repository = content.Repository,
            Timelines = [.. span.Way.Timelines],
            Branch = branch,
            IsCurrent = isCurrent,
            IsPastRetention = span.IsPastRetention && !isCurrent,
            From = RecoverySpan.SurelyStopped(span.Backups[0]),
            FromLsn = PgLsn.Parse(span.Backups[0].LsnStop!),
            UpperEdge = edge.Time,
            UpperEdgeLsn = edge.Lsn,
            UpperEdgeIs = edge.WhyBound is null ? PgWindowEdge.Exact : PgWindowEdge.Bound,
            WhyBound = edge.WhyBound,
            ToLsn = new PgLsn((span.Last.Number + 1) * archive.SegmentSize),
            LastSegment = span.Last.Name(archive.SegmentSize),
            Hole = span.Hole?.Name(archive.SegmentSize),
            Break = span.Hole is { } hole ? archive.Breaks.GetValueOrDefault(hole)?.ToString() : null,
            Sets = [.. span.Backups.Select(backup => backup.Label)],
            NextToExpire = expiry.Sets,
            ExpiresWhen = expiry.When,
            FromAfterExpiry = expiry.FirstLeft is { } left ? RecoverySpan.SurelyStopped(left) : null,
            Source = content.Node,
        };
    }
}
