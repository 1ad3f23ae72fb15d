namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>
/// Finds the spans in which an archive and its backup sets allow recovery. It can also treat files as missing or
/// present. A folder that was not listed counts as complete.
/// </summary>
internal sealed class RecoverySpans
{
    private readonly WalArchive _archive;
    private readonly List<PgBackRestBackup> _backups;
    private readonly Dictionary<int, long> _newest = [];
    private readonly WalSegment? _retainedFrom;

    /// <param name="archive">The archive, with its <see cref="WalArchive.Ways"/>.</param>
    /// <param name="backups">The repository's backup sets. Those of other databases are ignored.</param>
    public RecoverySpans(WalArchive archive, IEnumerable<PgBackRestBackup> backups)
    {
        _archive = archive;
        _backups = [.. backups.Where(backup =>
            backup.DatabaseId == archive.DatabaseId
            && backup.LsnStop is not null
            && archive.NeededBy(backup) is not null)];
        foreach (var (timeline, number) in archive.Segments.Keys)
        {
            _newest[timeline] = Math.Max(number, _newest.GetValueOrDefault(timeline));
        }

        _retainedFrom = _backups.Where(backup => !backup.IsPastRetention)
            .Min(backup => archive.NeededBy(backup)?.First);
    }

    /// <summary>
    /// The spans of each path, oldest first. An abandoned timeline has spans of its own only if it has WAL of its own.
    /// </summary>
    /// <param name="damage">Files to treat as missing or present; null for the archive as it is.</param>
    /// <param name="own">
    /// The cluster's timeline. All its spans are returned. On other timelines, a span that ends at a gap is left out if
    /// another timeline branched off after the gap.
    /// </param>
    public IReadOnlyList<RecoverySpan> Find(HypotheticalDamage? damage = null, int? own = null)
    {
        bool Present(WalSegment segment)
        {
            var isArchived = _archive.Segments.ContainsKey(segment) || _archive.IsUnlisted(segment);
            return damage is null
                ? isArchived
                : (isArchived || damage.Restored.Contains(segment)) && !damage.Segments.Contains(segment);
        }

        var usable = _backups
            .Where(backup => damage?.Sets.Contains(backup.Label) is not true && IsConsistent(backup, Present))
            .ToList();
        return
        [
            .. _archive.Ways.Values.OrderBy(way => way.Timeline).SelectMany(way =>
                Along(way, usable, Present).Where(span => way.Timeline == own || !ChildCovers(span))),
        ];
    }

    /// <summary>The spans that end at a gap, also one in the segment in which a timeline branched off.</summary>
    public IEnumerable<RecoverySpan> WithGaps()
    {
        var usable = _backups.FindAll(backup => IsConsistent(backup, _archive.Segments.ContainsKey));
        return _archive.Ways.Values.SelectMany(way => Along(way, usable, _archive.Segments.ContainsKey))
            .Where(span => span.Hole is not null);
    }

    /// <summary>The missing segments that a set needs to be consistent.</summary>
    public IEnumerable<WalSegment> MissingFor(PgBackRestBackup backup)
    {
        var (first, last) = _archive.NeededBy(backup)!.Value;
        for (var number = first.Number; number <= last.Number; number++)
        {
            var segment = first with { Number = number };
            if (!_archive.Segments.ContainsKey(segment))
            {
                yield return segment;
            }
        }
    }

    /// <summary>The backup sets of the archive's database for which the needed WAL is known.</summary>
    public IReadOnlyList<PgBackRestBackup> Backups => _backups;

    private bool IsConsistent(PgBackRestBackup backup, Func<WalSegment, bool> present)
    {
        var (first, last) = _archive.NeededBy(backup)!.Value;
        for (var number = first.Number; number <= last.Number; number++)
        {
            if (!present(first with { Number = number }))
            {
                return false;
            }
        }

        return true;
    }

    private IEnumerable<RecoverySpan> Along(
        TimelinePath way, IEnumerable<PgBackRestBackup> usable, Func<WalSegment, bool> present)
    {
        RecoverySpan? span = null;
        var newest = way.Timelines.Max(timeline => _newest.GetValueOrDefault(timeline, -1));
        static PgLsn StopOf(PgBackRestBackup backup) => PgLsn.Parse(backup.LsnStop!);
        var onWay = usable.Where(way.Has).OrderBy(StopOf);
        foreach (var backup in onWay)
        {
            var stop = _archive.NeededBy(backup)!.Value.Last.Number;
            if (span is not null && stop <= span.Last.Number)
            {
                ((List<PgBackRestBackup>)span.Backups).Add(backup);
                continue;
            }

            if (span is not null)
            {
                yield return span;
            }

            var (first, last) = (way.At(stop, _archive.SegmentSize), stop);
            while (way.At(last + 1, _archive.SegmentSize) is var next
                && present(next) && !_archive.Breaks.ContainsKey(next))
            {
                last++;
            }

            // A timeline can begin in the segment in which a set ends. The parent's copy makes the set consistent, but
            // has other records after the fork. So the later segments count only with the new timeline's copy.
            var (end, hole) = last > stop && !present(first)
                ? (first, first)
                : (way.At(last, _archive.SegmentSize), HoleAfter(way, last, newest));
            span = new RecoverySpan(way, new List<PgBackRestBackup> { backup }, end, hole)
            {
                RetainedFrom = _retainedFrom,
            };
        }

        if (span is not null)
        {
            yield return span;
        }
    }

    private WalSegment? HoleAfter(TimelinePath way, long last, long newest)
    {
        if (way.At(last + 1, _archive.SegmentSize) is var next
            && (_archive.Damaged.Contains(next) || _archive.Breaks.ContainsKey(next)))
        {
            return next;
        }

        for (var number = last + 2; number <= newest; number++)
        {
            if (_archive.Segments.ContainsKey(way.At(number, _archive.SegmentSize)))
            {
                return way.At(last + 1, _archive.SegmentSize);
            }
        }

        return null;
    }

    // The part of a timeline before a fork also belongs to the path of the new timeline. For a set past the retention,
    // the child's history file may have expired, so any later timeline counts.
    private bool ChildCovers(RecoverySpan span) => _archive.Ways.Values.Any(way =>
        (span.IsPastRetention || way.Fork?.Parent == span.Way.Timeline)
        && way.Leaves(span.Way.Timeline)?.Position / _archive.SegmentSize > span.Last.Number);
}
