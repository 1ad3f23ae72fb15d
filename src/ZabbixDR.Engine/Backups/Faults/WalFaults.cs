using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Backups.Faults;

/// <summary>Finds the WAL that a repository lacks, and the WAL that the primary is late to archive.</summary>
internal sealed class WalFaults(
    string stanza,
    RepositoryContent content,
    FaultReport report,
    IReadOnlyList<PgWaitingWal>? waiting,
    TimeSpan archiveDelay,
    DateTimeOffset now)
{
    public const string Id = "repository.wal";

    private readonly Dictionary<string, PgWaitingWal> _waiting =
        (waiting ?? []).ToDictionary(file => file.Name, StringComparer.Ordinal);

    /// <param name="withExpiredWal">The sets after which the retention has removed the WAL.</param>
    public IEnumerable<PgBackRestRepositoryCheck> Find(List<PgBackRestBackup> withExpiredWal) =>
        WithoutArchive().Concat(report.Archives.SelectMany(one => Holes(one.Archive, one.Spans, withExpiredWal)))
            .Concat(WithoutHistory(withExpiredWal)).Concat(Breaks()).Concat(OnlyPastRetention()).Concat(Late());

    private IEnumerable<PgBackRestRepositoryCheck> WithoutArchive() =>
        from backup in content.Backups
        where backup.WalStart is not null
        where content.Archives.All(archive => archive.DatabaseId != backup.DatabaseId)
        let finding = $"there is no archived WAL at all for {backup.Label}"
        select report.Check(Id, CheckStatus.Fail, finding) with
        {
            File = $"archive/{stanza}",
            State = PgBackRestFileState.Lost,
            SetsLost = [backup.Label],
            Consequence = $"{backup.Label} cannot be made consistent: it is lost.",
            Remediation = report.TakeFull,
        };

    // pgBackRest expires only the history files of timelines before that of the oldest set with WAL.
    private IEnumerable<PgBackRestRepositoryCheck> WithoutHistory(List<PgBackRestBackup> withExpiredWal) =>
        from one in report.Archives
        let oldest = one.Spans.Backups.Except(withExpiredWal).Min(set => set.Timeline)
        from timeline in one.Archive.Segments.Keys.Select(segment => segment.Timeline).Except(one.Archive.Histories)
        where timeline > oldest
        select report.Check(Id, CheckStatus.Fail, $"{timeline:X8}.history is missing") with
        {
            File = $"archive/{stanza}/{one.Archive.Id}/{timeline:X8}.history",
            Files = 1,
            State = PgBackRestFileState.Lost,
            Consequence = $"A recovery from a set of an earlier timeline cannot reach timeline {timeline}.",
            Remediation = report.TakeFull,
        };

    // Nothing can close a break, and no storage is at fault. So one that a later backup follows is no finding.
    private IEnumerable<PgBackRestRepositoryCheck> Breaks() =>
        from one in report.Archives
        from span in one.Spans.Find()
        let found = one.Archive.Breaks.GetValueOrDefault(span.Hole ?? default)
        where found is not null && one.Spans.Backups.All(set => set.StoppedAt <= span.Backups[^1].StoppedAt)
        select report.Check(Id, CheckStatus.Fail, $"{found}") with
        {
            File = one.Archive.PathOf(span.Hole!.Value, stanza),
            Files = 1,
            State = PgBackRestFileState.Found,
            Consequence = "A recovery ends before this segment. No later point in time can be restored.",
            Remediation = report.TakeFull,
        };

    private IEnumerable<PgBackRestRepositoryCheck> OnlyPastRetention()
    {
        var sets = content.Backups.Where(set => !set.IsOfEarlierDatabase).ToList();
        if (sets is [.., var newest] && sets.TrueForAll(set => set.IsPastRetention))
        {
            yield return report.Check(Id, CheckStatus.Fail, "only backup sets past the retention are left") with
            {
                Consequence = $"No point in time after the end of {newest.Label} can be restored.",
                Remediation = report.TakeFull,
            };
        }
    }

    private IEnumerable<PgBackRestRepositoryCheck> Holes(
        WalArchive archive, RecoverySpans spans, List<PgBackRestBackup> withExpiredWal)
    {
        var missing = new SortedSet<WalSegment>(spans.Backups.SelectMany(spans.MissingFor));
        var broken = spans.WithGaps().Where(span => !archive.Breaks.ContainsKey(span.Hole!.Value)
            && !(span.Backups[^1].IsPastRetention ? span.IsPastRetention : span.Backups.All(withExpiredWal.Contains)));
        foreach (var span in broken)
        {
            var number = span.Hole!.Value.Number;
            while (span.Way.At(number, archive.SegmentSize) is var segment && !archive.Segments.ContainsKey(segment))
            {
                missing.Add(segment);
                number++;
            }
        }

        // Adjacent segments of the same state are one check.
        var run = new List<WalSegment>();
        foreach (var segment in missing)
        {
            if (run.Count > 0 && (segment != run[^1] with { Number = run[^1].Number + 1 }
                || StateOf(archive, segment) != StateOf(archive, run[^1])))
            {
                yield return Missing(archive, run);
                run = [];
            }

            run.Add(segment);
        }

        if (run.Count > 0)
        {
            yield return Missing(archive, run);
        }
    }

    private PgBackRestRepositoryCheck Missing(WalArchive archive, List<WalSegment> run)
    {
        var state = StateOf(archive, run[0]);
        var (first, last) = (run[0].Name(archive.SegmentSize), run[^1].Name(archive.SegmentSize));
        var what = run.Count == 1 ? $"{first} is missing" : $"{run.Count} segments are missing, {first} to {last}";
        var damage = new HypotheticalDamage { Segments = run.ToHashSet(), Restored = run.ToHashSet() };
        var path = archive.PathOf(run[0], stanza);
        var check = report.Lost(Id, path, state, what, damage) with { Files = run.Count };
        return state switch
        {
            PgBackRestFileState.Lost => check,
            PgBackRestFileState.Uploading => check with
            {
                Status = CheckStatus.Warn,
                Finding = $"{what}, but currently being written",
                Remediation = "report.Check again when it is complete.",
            },
            _ => check with
            {
                Status = CheckStatus.Warn,
                Finding = $"{what}; the primary still has it and will archive it",
                Remediation = "Find out why archiving is stalled: Get-PgArchiverStatus, PostgreSQL's log. "
                    + "Do not stop or replace the primary until it is archived.",
            },
        };
    }

    private IEnumerable<PgBackRestRepositoryCheck> Late()
    {
        var late = (waiting ?? []).Where(file => now - file.Since > archiveDelay).ToList();
        if (late.Count == 0)
        {
            return [];
        }

        var oldest = late.Min(file => file.Since).UtcDateTime;
        var finding = $"{late.Count} files on the primary are waiting to be archived, the oldest since {oldest:u}";
        return
        [
            report.Check(Id, CheckStatus.Fail, finding) with
            {
                File = late[0].Name,
                Files = late.Count,
                State = PgBackRestFileState.Late,
                Consequence = "If the primary is lost now, everything written since then is lost too.",
                Remediation = "Find out why archiving is stalled: Get-PgArchiverStatus, PostgreSQL's log on the "
                    + "primary, the disk space and the permissions of the repository.",
            },
        ];
    }

    private PgBackRestFileState StateOf(WalArchive archive, WalSegment segment)
    {
        if (archive.Uploading.Contains(segment))
        {
            return PgBackRestFileState.Uploading;
        }

        var isWaiting = _waiting.ContainsKey(segment.Name(archive.SegmentSize));
        return isWaiting ? PgBackRestFileState.Late : PgBackRestFileState.Lost;
    }
}
