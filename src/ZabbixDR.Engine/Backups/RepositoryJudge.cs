using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Backups;

/// <summary>Checks one repository. Each fault names its file and what is lost by it.</summary>
/// <param name="stanza">The stanza.</param>
/// <param name="content">The content of the repository.</param>
/// <param name="waiting">The WAL that the primary has not archived yet; null where no primary could be asked.</param>
/// <param name="archiveDelay">The longest time that finished WAL may wait.</param>
/// <param name="now">The time.</param>
/// <checks commands="Test-PgBackRestRepository">
/// <check id="repository.info">pgBackRest can read the stanza, and reports no fault.</check>
/// <check id="repository.manifest">Each backup set has its manifests.</check>
/// <check id="repository.wal">The archive has no WAL gap within or after the backup sets, except by expiry.</check>
/// <check id="repository.content">With -Full: every file matches its checksum.</check>
/// </checks>
internal sealed class RepositoryJudge(
    string stanza,
    RepositoryContent content,
    IReadOnlyList<PgWaitingWal>? waiting,
    TimeSpan archiveDelay,
    DateTimeOffset now)
{
    /// <summary>What pgBackRest reports about the stanza.</summary>
    internal const string InfoId = "repository.info";

    private const string ManifestId = "repository.manifest";
    private const string WalId = "repository.wal";
    private const string ContentId = "repository.content";
    private const string Manifest = "backup.manifest";
    private const string Copy = ".copy";
    private const string TakeFullNow = "Take a full backup now: Invoke-PgBackRestBackup -Type Full. "
        + "Keep the older sets from expiring until it is complete.";
    private const string RecoverFirst = "No primary was found, so keep every backup set and the servers' data. "
        + "Get-PgRecoveryWindow shows the backups and WAL that are left, and Get-DrScenario the next step. "
        + "Take a full backup once a primary is running.";

    private readonly Dictionary<string, PgWaitingWal> _waiting =
        (waiting ?? []).ToDictionary(file => file.Name, StringComparer.Ordinal);

    private readonly List<(WalArchive Archive, RecoverySpans Spans)> _archives =
        [.. content.Archives.Select(archive => (archive, new RecoverySpans(archive, content.Backups)))];

    /// <summary>The labels of the only backup sets whose faults count; null for all faults.</summary>
    public IReadOnlyList<string>? Sets { get; init; }

    public bool HasPrimary { get; init; } = true;

    /// <summary>Whether WAL is missing after a set within the retention. retention-archive may explain that.</summary>
    public bool HasGap => _archives.SelectMany(one => one.Spans.WithGaps()).Any(span => !span.IsPastRetention);

    private string TakeFull => HasPrimary ? TakeFullNow : RecoverFirst;

    private bool IsAnySound => content.Backups.Any(set => set is { IsDamaged: false, IsPastRetention: false });

    /// <summary>Checks the file lists.</summary>
    /// <param name="retentions">The retention of each command that expires; null if it is not known.</param>
    public IEnumerable<PgBackRestRepositoryCheck> Judge(IReadOnlyList<Retention>? retentions = null)
    {
        var (sets, segments) = (content.Backups.Count, content.Archives.Sum(archive => archive.Segments.Count));
        var expired = RetentionExpiry.WithExpiredWal(content.Backups, retentions ?? []).ToList();
        var holes = _archives.SelectMany(one => Holes(one.Archive, one.Spans, expired));
        var wal = WithoutArchive().Concat(holes).Concat(WithoutHistory(expired)).Concat(Breaks())
            .Concat(OnlyPastRetention()).Concat(Late());
        var intended = expired.MaxBy(set => set.StoppedAt) is { } last
            ? $"; the WAL after {last.Label}{(expired.Count > 1 ? " and earlier sets" : "")} has expired"
            : "";
        return
        [
            .. OrPass(InfoId, PageErrors(), $"{sets} sets"),
            .. OrPass(ManifestId, Manifests(), $"{sets} sets have their manifests"),
            .. OrPass(WalId, wal, $"{segments} segments, none missing{intended}"),
        ];
    }

    /// <summary>Checks the result of reading every file.</summary>
    public IEnumerable<PgBackRestRepositoryCheck> Judge(VerifyReport report) => OrPass(
        ContentId,
        [
            .. report.Stanza.Select(text => Check(ContentId, CheckStatus.Fail, text) with
            {
                SetsLost = [.. content.Backups.Select(backup => backup.Label)],
                Consequence = "No set of the repository can be restored.",
                Remediation = TakeFull,
            }),
            .. report.Manifests.Select(manifest => DamagedManifest(manifest.Key, manifest.Value)),
            .. report.Files.Select(Damaged),
            .. report is { HasError: true, Stanza: [], Files: [] } && report.Manifests.All(one => one.Value)
                ? [Check(ContentId, CheckStatus.Fail, "pgBackRest's verify reports an error") with
                {
                    Remediation = "Run pgbackrest verify --verbose --log-level-console=detail, and read its log.",
                }]
                : Array.Empty<PgBackRestRepositoryCheck>(),
        ],
        $"{report.BackupFiles} files of sets and {report.Wal} WAL segments are unchanged since they were written");

    /// <summary>The check of a repository whose files could not be read.</summary>
    public PgBackRestRepositoryCheck Unverified(DrException failure) =>
        Check(ContentId, CheckStatus.Error, $"{failure.Finding}.") with { Remediation = failure.Remedy };

    private IEnumerable<PgBackRestRepositoryCheck> PageErrors()
    {
        var status = IsAnySound ? CheckStatus.Warn : CheckStatus.Fail;
        foreach (var backup in content.Backups.Where(backup => backup.IsDamaged))
        {
            var label = backup.Label;
            var finding = backup.MissingFiles.Count > 0
                ? $"{label} {SetDamage.Describe(backup)}"
                : $"page checksums were wrong when {label} was taken";
            yield return Check(InfoId, status, finding) with
            {
                File = $"backup/{stanza}/{label}",
                State = PgBackRestFileState.Found,
                Consequence = $"No recovery selects this set automatically. Restore-PgPointInTime -BackupSet {label} "
                    + "restores it with the damage that the database had then.",
                Remediation = backup.MissingFiles.Count > 0
                    ? "Follow Get-DrScenario. After the repair, take a full backup."
                    : $"Get-PgBackRestBackup -Label {label} lists the files. "
                        + "Repair those relations, then take a full backup.",
            };
        }
    }

    private IEnumerable<PgBackRestRepositoryCheck> Manifests()
    {
        foreach (var label in content.Backups.Select(backup => backup.Label))
        {
            var (main, copy) = (Of(label, ""), Of(label, Copy));
            if (main is null || copy is null || main.Size != copy.Size)
            {
                yield return WrongManifest(label, main, copy);
            }
        }

        // The folders in the repository that have a manifest, but are not in backup.info.
        var strays = content.Manifests.Keys
            .Where(path => path.EndsWith('/' + Manifest, StringComparison.Ordinal))
            .Select(path => path[..^(Manifest.Length + 1)])
            .Where(label => !label.Contains('/', StringComparison.Ordinal))
            .Where(label => content.Backups.All(backup => backup.Label != label));
        foreach (var stray in strays)
        {
            var finding = $"{stray} is in the repository, but not in backup.info";
            yield return Check(ManifestId, CheckStatus.Warn, finding) with
            {
                File = $"backup/{stanza}/{stray}",
                State = PgBackRestFileState.Stray,
                Consequence = "It cannot be restored by its label, and it takes up space.",
                Remediation = "It may be expiring right now. If it remains, run pgbackrest expire.",
            };
        }
    }

    private PgBackRestRepositoryCheck WrongManifest(string label, RepositoryFile? main, RepositoryFile? copy)
    {
        var state = main is null || copy is null ? PgBackRestFileState.Lost : PgBackRestFileState.Damaged;
        if ((main ?? copy) is null or { Size: 0 })
        {
            return WithoutManifest(label, state, "neither the manifest nor its copy exists");
        }

        var file = main is null || main.Size < copy?.Size ? Manifest : Manifest + Copy;
        var finding = state == PgBackRestFileState.Lost
            ? $"{file} does not exist"
            : $"{Manifest} has {main!.Size} bytes, and its copy has {copy!.Size}";
        var check = OneManifest(label, file, state, finding);

        // pgBackRest restores from the copy, but drops such a set from backup.info (infoBackupLoadFileReconstruct).
        return main is not null ? check : check with
        {
            Status = CheckStatus.Fail,
            Consequence = $"The next backup or expiry deletes {label}, and the sets that depend on it.",
            Remediation = $"Before that, copy {Manifest}{Copy} to {Manifest} as its owner, on the repository's host.",
        };
    }

    private PgBackRestRepositoryCheck DamagedManifest(string label, bool copyServes) => copyServes
        ? OneManifest(label, Manifest, PgBackRestFileState.Damaged, $"{Manifest} cannot be read, but its copy can")
        : WithoutManifest(label, PgBackRestFileState.Damaged, "neither the manifest nor its copy can be read");

    private PgBackRestRepositoryCheck OneManifest(
        string label, string file, PgBackRestFileState state, string finding) =>
        Check(ManifestId, CheckStatus.Warn, finding) with
        {
            File = $"backup/{stanza}/{label}/{file}",
            Files = 1,
            State = state,
            Consequence = $"{label} can still be restored from the other file. If that one is lost too, so is the set.",
            Remediation = "Copy the other file over it, on the repository's host, or take a new full backup.",
        };

    private PgBackRestRepositoryCheck WithoutManifest(string label, PgBackRestFileState state, string finding)
    {
        var damage = new HypotheticalDamage { Sets = WithDependants(label) };
        return Lost(ManifestId, $"backup/{stanza}/{label}/{Manifest}", state, finding, damage);
    }

    private PgBackRestRepositoryCheck Damaged(VerifyReport.BadFile bad)
    {
        var (folder, name) = (bad.Path.Split('/')[0], bad.Path[(bad.Path.LastIndexOf('/') + 1)..]);
        if (content.Archives.FirstOrDefault(archive => archive.Id == folder) is not { } archive)
        {
            var lost = new HypotheticalDamage { Sets = WithDependants(folder) };
            return Lost(ContentId, $"backup/{stanza}/{bad.Path}", bad.State, bad.Why, lost);
        }

        var segmentName = name.AsSpan(0, Math.Min(name.Length, WalSegment.NameLength));
        var damage = WalSegment.Parse(segmentName, archive.SegmentSize) is { } segment
            ? new HypotheticalDamage { Segments = new HashSet<WalSegment> { segment } }
            : new HypotheticalDamage();
        return Lost(ContentId, $"archive/{stanza}/{bad.Path}", bad.State, bad.Why, damage);
    }

    private IEnumerable<PgBackRestRepositoryCheck> WithoutArchive() =>
        from backup in content.Backups
        where backup.WalStart is not null
        where content.Archives.All(archive => archive.DatabaseId != backup.DatabaseId)
        let finding = $"there is no archived WAL at all for {backup.Label}"
        select Check(WalId, CheckStatus.Fail, finding) with
        {
            File = $"archive/{stanza}",
            State = PgBackRestFileState.Lost,
            SetsLost = [backup.Label],
            Consequence = $"{backup.Label} cannot be made consistent: it is lost.",
            Remediation = TakeFull,
        };

    // pgBackRest expires only the history files of timelines before that of the oldest set with WAL.
    private IEnumerable<PgBackRestRepositoryCheck> WithoutHistory(List<PgBackRestBackup> withExpiredWal) =>
        from one in _archives
        let oldest = one.Spans.Backups.Except(withExpiredWal).Min(set => set.Timeline)
        from timeline in one.Archive.Segments.Keys.Select(segment => segment.Timeline).Except(one.Archive.Histories)
        where timeline > oldest
        select Check(WalId, CheckStatus.Fail, $"{timeline:X8}.history is missing") with
        {
            File = $"archive/{stanza}/{one.Archive.Id}/{timeline:X8}.history",
            Files = 1,
            State = PgBackRestFileState.Lost,
            Consequence = $"A recovery from a set of an earlier timeline cannot reach timeline {timeline}.",
            Remediation = TakeFull,
        };

    // Nothing can close a break, and no storage is at fault. So one that a later backup follows is no finding.
    private IEnumerable<PgBackRestRepositoryCheck> Breaks() =>
        from one in _archives
        from span in one.Spans.Find()
        let found = one.Archive.Breaks.GetValueOrDefault(span.Hole ?? default)
        where found is not null && one.Spans.Backups.All(set => set.StoppedAt <= span.Backups[^1].StoppedAt)
        select Check(WalId, CheckStatus.Fail, $"{found}") with
        {
            File = one.Archive.PathOf(span.Hole!.Value, stanza),
            Files = 1,
            State = PgBackRestFileState.Found,
            Consequence = "A recovery ends before this segment. No later point in time can be restored.",
            Remediation = TakeFull,
        };

    private IEnumerable<PgBackRestRepositoryCheck> OnlyPastRetention()
    {
        var sets = content.Backups.Where(set => !set.IsOfEarlierDatabase).ToList();
        if (sets is [.., var newest] && sets.TrueForAll(set => set.IsPastRetention))
        {
            yield return Check(WalId, CheckStatus.Fail, "only backup sets past the retention are left") with
            {
                Consequence = $"No point in time after the end of {newest.Label} can be restored.",
                Remediation = TakeFull,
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
        var check = Lost(WalId, path, state, what, damage) with { Files = run.Count };
        return state switch
        {
            PgBackRestFileState.Lost => check,
            PgBackRestFileState.Uploading => check with
            {
                Status = CheckStatus.Warn,
                Finding = $"{what}, but currently being written",
                Remediation = "Check again when it is complete.",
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
            Check(WalId, CheckStatus.Fail, finding) with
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

    // The loss by one damage: the spans without it, minus the spans with it.
    private PgBackRestRepositoryCheck Lost(
        string id, string file, PgBackRestFileState state, string finding, HypotheticalDamage damage)
    {
        var lost = content.Backups.Where(backup => damage.Sets.Contains(backup.Label)
            || _archives.Any(entry => Needs(entry.Archive, backup, damage.Segments))).ToList();
        var sets = lost.ConvertAll(backup => backup.Label);
        var isPast = lost.Count > 0 && lost.TrueForAll(backup => backup.IsPastRetention);
        var times = TimeRanges.Without(
            Ranges(damage with { Segments = new HashSet<WalSegment>(), Sets = new HashSet<string>() }),
            Ranges(damage with { Restored = new HashSet<WalSegment>() }));
        return Check(id, CheckStatus.Fail, finding) with
        {
            File = file,
            Files = 1,
            State = state,
            SetsLost = sets,
            TimeLost = times,
            Consequence = isPast
                ? $"Lost: {string.Join(", ", sets)}. That is past the retention, so no other set has its state."
                : Consequence(sets, times),
            Remediation = isPast || sets.Count + times.Count == 0 ? "Find out what damaged the storage." : TakeFull,
        };
    }

    private static string Consequence(List<string> sets, IReadOnlyList<PgTimeRange> times)
    {
        var (labels, ranges) = (string.Join(", ", sets), string.Join(" and from ", times));
        return (sets.Count, times.Count) switch
        {
            (0, 0) => "No set and no point in time is lost.",
            (0, _) => $"No set is lost, but no point in time from {ranges} can be restored.",
            (_, 0) => $"Lost: {labels}. Every point in time can still be restored, from an older set.",
            _ => $"Lost: {labels}. No point in time from {ranges} can be restored.",
        };
    }

    private static bool Needs(WalArchive archive, PgBackRestBackup backup, IReadOnlySet<WalSegment> segments) =>
        segments.Count > 0
        && backup.DatabaseId == archive.DatabaseId
        && archive.NeededBy(backup) is (var first, var last)
        && segments.Any(segment => segment.Timeline == first.Timeline
            && segment.Number >= first.Number && segment.Number <= last.Number);

    private List<PgTimeRange> Ranges(HypotheticalDamage damage) =>
        [.. _archives.SelectMany(entry => entry.Spans.Find(damage).Select(span => Range(entry.Archive, span)))];

    private static PgTimeRange Range(WalArchive archive, RecoverySpan span)
    {
        var from = span.Backups.Min(RecoverySpan.SurelyStopped);
        var to = archive.Segments.TryGetValue(span.Last, out var last) ? last.Time : from;
        return new PgTimeRange(from, to > from ? to : from);
    }

    private HashSet<string> WithDependants(string label)
    {
        var dependants = content.Backups.Where(backup => backup.Prior == label || backup.References.Contains(label));
        return [label, .. dependants.Select(backup => backup.Label)];
    }

    private RepositoryFile? Of(string label, string ending) =>
        content.Manifests.GetValueOrDefault($"{label}/{Manifest}{ending}");

    private List<PgBackRestRepositoryCheck> OrPass(
        string id, IEnumerable<PgBackRestRepositoryCheck> bad, string well)
    {
        var found = bad.Where(Counts).ToList();
        var finding = Sets is null ? well : $"no fault affects {string.Join(", ", Sets)}";
        return found.Count > 0 ? found : [Check(id, CheckStatus.Pass, finding)];
    }

    private bool Counts(PgBackRestRepositoryCheck fault) =>
        Sets is null || Sets.Intersect([.. fault.SetsLost, .. fault.File?.Split('/') ?? []]).Any();

    private PgBackRestRepositoryCheck Check(string id, CheckStatus status, string finding) => new()
    {
        Stanza = stanza,
        Repository = content.Repository,
        Id = id,
        Status = status,
        Finding = finding,
        Node = content.Node,
    };
}
