using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Searches the archived WAL for the commit of a transaction, or for a restore point.</summary>
/// <param name="windows">The recovery windows.</param>
internal sealed class FindInWal(DeploymentSession deployment, RecoverySearch search, RecoveryWindows windows)
{
    // The tolerated difference between the clocks of Zabbix and the storage.
    private static readonly TimeSpan s_clockDifference = TimeSpan.FromMinutes(1);

    // The transactions of one mistake often share a segment. A list of all its commits is read only once for them.
    private readonly WalQuestion _question = search.Target switch
    {
        { Kind: not RecoveryTargetKind.Xid } => WalQuestion.RestorePoints,
        _ when search.IsOneOfSeveral => WalQuestion.Commits,
        _ => WalQuestion.CommitOf(uint.Parse(search.Target.Value!, CultureInfo.InvariantCulture)),
    };

    private bool _needsListing;

    /// <summary>
    /// Searches from the newest WAL backwards, because the change to undo is usually recent. If the time of the
    /// transaction is known, it searches from there forwards first. The node reads each segment completely, which takes
    /// about 2 s for 16 MiB. If the position of the commit is known, it reads only that segment.
    /// </summary>
    /// <param name="path">The windows that may be used.</param>
    /// <returns>The verdict; null if the target is not in the WAL.</returns>
    /// <exception cref="DrException">A segment could not be read.</exception>
    public async Task<RecoveryVerdict?> RunAsync(ChooseRecoveryPath path, CancellationToken cancellation)
    {
        RecoveryPath? found = null;
        foreach (var window in path.Followed)
        {
            found ??= await FindAsync(window, null, cancellation).ConfigureAwait(false);
            if (_needsListing)
            {
                return RecoveryVerdict.Unlisted;
            }
        }

        var (other, failure) = search.Timeline is null
            ? await DrException.TryAsync(() => FindOnLeftTimelineAsync(path.Followed[0], cancellation))
                .ConfigureAwait(false)
            : default;
        if (failure is not null)
        {
            throw found is null ? failure : failure.With(
                "This segment is on a timeline that the database has left. The current one has the target: "
                + $"-TargetTimeline {found.Timeline} skips the search of the others.");
        }

        if (other is not null)
        {
            var what = search.Target.Kind == RecoveryTargetKind.Xid
                ? "a transaction with that ID"
                : "a restore point with that name";
            var both = found is null ? "" : $", and so has the current timeline {found.Timeline}";
            return RecoveryVerdict.Ambiguous(
                $"timeline {other.Timeline}, which the database has left, has {what}{both}",
                "Specify the timeline that you mean with -TargetTimeline.");
        }

        return found is null ? null : RecoveryVerdict.Reached(found);
    }

    /// <summary>
    /// The numbers of segments, in the order of the search. A segment is archived after its commits. One that was not
    /// listed has no time.
    /// </summary>
    internal static IEnumerable<long> InOrder(
        long first, long last, DateTimeOffset? near, Func<long, DateTimeOffset?> archivedAt)
    {
        var start = last + 1;
        for (var number = last; near is not null && number >= first && !(archivedAt(number) < near); number--)
        {
            start = archivedAt(number) is null ? start : number;
        }

        for (var number = start; number <= last; number++)
        {
            yield return number;
        }

        for (var number = start - 1; number >= first; number--)
        {
            yield return number;
        }
    }

    // After a fork, both timelines continue with the same transaction IDs. The name of a restore point can be used
    // twice, too.
    private async Task<RecoveryPath?> FindOnLeftTimelineAsync(PgRecoveryWindow current, CancellationToken cancellation)
    {
        var own = SpanOf(current).Span.Way;
        foreach (var left in windows.Spans.Where(span => span.Window.Branch == PgTimelineBranch.Left))
        {
            if (left.Span.Way.PartsFrom(own) is { } fork
                && await FindAsync(left.Window, fork, cancellation).ConfigureAwait(false) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    private WindowSpan SpanOf(PgRecoveryWindow window) => windows.Spans.First(span =>
        span.Window.Repository == window.Repository
        && span.Window.Timeline == window.Timeline
        && span.Window.Sets.Contains(window.Sets[0])
        && span.Window.LastSegment == window.LastSegment);

    // The fork is that of a timeline which the database has left; null for the timeline of the recovery.
    private async Task<RecoveryPath?> FindAsync(PgRecoveryWindow window, PgLsn? fork, CancellationToken cancellation)
    {
        var from = fork ?? default;
        var (_, archive, span) = SpanOf(window);
        var sets = span.Backups.Where(set => window.Sets.Contains(set.Label)).ToList();
        var first = Math.Max(archive.NeededBy(sets[0])!.Value.Last.Number, from.Position / archive.SegmentSize);
        var numbers = InOrder(first, span.Last.Number, search.Near - s_clockDifference, ArchivedAt)
            .TakeWhile((number, index) =>
                !search.IsRecent || index == 0 || ArchivedAt(number) >= search.Near - s_clockDifference);
        var known = search.Commit?.Position / archive.SegmentSize;
        foreach (var number in numbers.Where(number => known is null || number == known))
        {
            // A path needs the listing of its WAL, and the search would then be repeated.
            if (fork is null && archive.IsUnlisted(span.Way.At(number, archive.SegmentSize)))
            {
                _needsListing = true;
                return null;
            }

            var answer = await ReadAsync(number).ConfigureAwait(false);
            if (PositionIn(answer) is not { } lsn || lsn < from)
            {
                continue;
            }

            PgLsn? begins = search.Target.IsExclusive && answer.ChangesDatabase
                ? await FindBeginAsync(answer, number).ConfigureAwait(false)
                : null;
            if (sets.LastOrDefault(set => PgLsn.Parse(set.LsnStop!) <= (begins ?? lsn)) is { } last)
            {
                var why = $"{last.Label} had stopped by then, and the target is at {lsn} in {Name(number)}";
                return new RecoveryPath(last, span.Way.Timeline, why, NeedsMoreWal: false)
                {
                    At = lsn,
                    CommittedAt = answer.Commits.FirstOrDefault(commit => commit.Lsn == lsn)?.Time,
                    StopsBefore = begins,
                };
            }
        }

        return null;

        string Name(long number) => span.Way.At(number, archive.SegmentSize).Name(archive.SegmentSize);

        DateTimeOffset? ArchivedAt(long number) =>
            archive.Segments.GetValueOrDefault(span.Way.At(number, archive.SegmentSize))?.Time;

        Task<WalAnswer> ReadAsync(long number) => ReadRecoveryWindows.FindAsync(
            deployment, windows.Read, window.Repository, SpanOf(window).Segment(number), _question, cancellation);

        // DROP DATABASE waits for a checkpoint. Others may write for several segments meanwhile.
        async Task<PgLsn?> FindBeginAsync(WalAnswer answer, long number)
        {
            var (transaction, begins) = (answer.Commits[0].Transaction, answer.Begins);
            while (number > first && !answer.Next.Any(next => PathSelection.IsToCome(transaction, next)))
            {
                answer = await ReadAsync(--number).ConfigureAwait(false);
                begins = answer.Begins ?? begins;
            }

            return begins;
        }
    }

    private PgLsn? PositionIn(WalAnswer answer) => search.Target.Kind == RecoveryTargetKind.Xid
        ? answer.Commits.Where(commit => $"{commit.Transaction}" == search.Target.Value)
            .Select(commit => (PgLsn?)commit.Lsn).FirstOrDefault()
        : answer.RestorePoints.Where(point => point.Name == search.Target.Value)
            .Select(point => (PgLsn?)point.Lsn).FirstOrDefault();
}
