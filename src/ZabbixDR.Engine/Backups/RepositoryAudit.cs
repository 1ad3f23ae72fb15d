using ZabbixDR.Engine.Backups.Faults;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Backups;

/// <summary>Checks one repository. Each fault names its file and what is lost by it.</summary>
/// <param name="content">The content of the repository.</param>
/// <param name="waiting">The WAL that the primary has not archived yet; null where no primary could be asked.</param>
/// <param name="archiveDelay">The longest time that finished WAL may wait.</param>
/// <checks commands="Test-PgBackRestRepository">
/// <check id="repository.info">pgBackRest can read the stanza, and reports no fault.</check>
/// <check id="repository.manifest">Each backup set has its manifests.</check>
/// <check id="repository.wal">The archive has no WAL gap within or after the backup sets, except by expiry.</check>
/// <check id="repository.content">With -Full: every file matches its checksum.</check>
/// </checks>
internal sealed class RepositoryAudit(
    string stanza,
    RepositoryContent content,
    IReadOnlyList<PgWaitingWal>? waiting,
    TimeSpan archiveDelay,
    DateTimeOffset now)
{
    /// <summary>What pgBackRest reports about the stanza.</summary>
    internal const string InfoId = "repository.info";

    private const string ContentId = "repository.content";

    /// <summary>The labels of the only backup sets whose faults count; null for all faults.</summary>
    public IReadOnlyList<string>? Sets { get; init; }

    public bool HasPrimary { get; init; } = true;

    /// <summary>Whether WAL is missing after a set within the retention. retention-archive may explain that.</summary>
    public bool HasGap =>
        Faults.Archives.SelectMany(one => one.Spans.WithGaps()).Any(span => !span.IsPastRetention);

    private FaultReport Faults => field ??= new(stanza, content, HasPrimary);

    private ManifestFaults Manifests => new(stanza, content, Faults);

    private bool IsAnySound => content.Backups.Any(set => set is { IsDamaged: false, IsPastRetention: false });

    /// <summary>
    /// Leaves out the sets outside the history in service, unless they are kept or named. The expiry and
    /// Remove-PgForeignTimeline take their WAL on purpose.
    /// </summary>
    public static RepositoryContent InService(RepositoryContent all, IReadOnlyList<string>? named) => all with
    {
        Backups =
        [
            .. all.Backups.Where(set => !set.IsOutsideHistory || set.IsPastRetention
                || set.Annotations.ContainsKey(KeepMark.Key) || named?.Contains(set.Label) is true),
        ],
    };

    /// <summary>Checks the file lists.</summary>
    /// <param name="retentions">The retention of each command that expires; null if it is not known.</param>
    public IEnumerable<PgBackRestRepositoryCheck> Judge(IReadOnlyList<Retention>? retentions = null)
    {
        var (sets, segments) = (content.Backups.Count, content.Archives.Sum(archive => archive.Segments.Count));
        var expired = RetentionExpiry.WithExpiredWal(content.Backups, retentions ?? []).ToList();
        var wal = new WalFaults(stanza, content, Faults, waiting, archiveDelay, now).Find(expired);
        var intended = expired.MaxBy(set => set.StoppedAt) is { } last
            ? $"; the WAL after {last.Label}{(expired.Count > 1 ? " and earlier sets" : "")} has expired"
            : "";
        return
        [
            .. OrPass(InfoId, PageErrors(), $"{sets} sets"),
            .. OrPass(ManifestFaults.Id, Manifests.Find(), $"{sets} sets have their manifests"),
            .. OrPass(WalFaults.Id, wal, $"{segments} segments, none missing{intended}"),
        ];
    }

    /// <summary>Checks the result of reading every file.</summary>
    public IEnumerable<PgBackRestRepositoryCheck> Judge(VerifyReport report) => OrPass(
        ContentId,
        [
            .. report.Stanza.Select(text => Faults.Check(ContentId, CheckStatus.Fail, text) with
            {
                SetsLost = [.. content.Backups.Select(backup => backup.Label)],
                Consequence = "No set of the repository can be restored.",
                Remediation = Faults.TakeFull,
            }),
            .. report.Manifests.Select(manifest => Manifests.DamagedManifest(manifest.Key, manifest.Value)),
            .. report.Files.Select(Damaged),
            .. report is { HasError: true, Stanza: [], Files: [] } && report.Manifests.All(one => one.Value)
                ? [Faults.Check(ContentId, CheckStatus.Fail, "pgBackRest's verify reports an error") with
                {
                    Remediation = "Run pgbackrest verify --verbose --log-level-console=detail, and read its log.",
                }]
                : Array.Empty<PgBackRestRepositoryCheck>(),
        ],
        $"{report.BackupFiles} files of sets and {report.Wal} WAL segments are unchanged since they were written");

    /// <summary>The check of a repository whose files could not be read.</summary>
    public PgBackRestRepositoryCheck Unverified(DrException failure) =>
        Faults.Check(ContentId, CheckStatus.Error, $"{failure.Finding}.") with { Remediation = failure.Remedy };

    private IEnumerable<PgBackRestRepositoryCheck> PageErrors()
    {
        var status = IsAnySound ? CheckStatus.Warn : CheckStatus.Fail;
        foreach (var backup in content.Backups.Where(backup => backup.IsDamaged))
        {
            var label = backup.Label;
            var finding = backup.MissingFiles.Count > 0
                ? $"{label} {SetDamage.Describe(backup)}"
                : $"page checksums were wrong when {label} was taken";
            yield return Faults.Check(InfoId, status, finding) with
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

    private PgBackRestRepositoryCheck Damaged(VerifyReport.BadFile bad)
    {
        var (folder, name) = (bad.Path.Split('/')[0], bad.Path[(bad.Path.LastIndexOf('/') + 1)..]);
        if (content.Archives.FirstOrDefault(archive => archive.Id == folder) is not { } archive)
        {
            var lost = new HypotheticalDamage { Sets = Faults.WithDependants(folder) };
            return Faults.Lost(ContentId, $"backup/{stanza}/{bad.Path}", bad.State, bad.Why, lost);
        }

        var segmentName = name.AsSpan(0, Math.Min(name.Length, WalSegment.NameLength));
        var damage = WalSegment.Parse(segmentName, archive.SegmentSize) is { } segment
            ? new HypotheticalDamage { Segments = new HashSet<WalSegment> { segment } }
            : new HypotheticalDamage();
        return Faults.Lost(ContentId, $"archive/{stanza}/{bad.Path}", bad.State, bad.Why, damage);
    }

    private List<PgBackRestRepositoryCheck> OrPass(
        string id, IEnumerable<PgBackRestRepositoryCheck> bad, string well)
    {
        var found = bad.Where(Counts).ToList();
        var finding = Sets is null ? well : $"no fault affects {string.Join(", ", Sets)}";
        return found.Count > 0 ? found : [Faults.Check(id, CheckStatus.Pass, finding)];
    }

    private bool Counts(PgBackRestRepositoryCheck fault) =>
        Sets is null || Sets.Intersect([.. fault.SetsLost, .. fault.File?.Split('/') ?? []]).Any();
}
