using ZabbixDR.Engine.Recovery.Acceptance;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>What is left after a backup set or a WAL segment could not be read.</summary>
/// <param name="Finding">That, in sentences.</param>
/// <param name="Other">A set that reaches the target without the unreadable file; null if there is none.</param>
/// <param name="Gap">Without such a set, the window that ends before the damage; null if there is none.</param>
internal sealed partial record RepositoryDamage(string Finding, PgBackRestBackup? Other, PgRecoveryWindow? Gap)
{
    /// <summary>What a recovery to <see cref="Gap"/> loses.</summary>
    public string? Loses => Gap is null ? null : $"what was committed after {Edge(Gap)}";

    /// <summary>Gives the failure of a copy the parameters that avoid the damage.</summary>
    public static async Task<DrException> ExplainCopyAsync(
        DeploymentSession deployment,
        RecoveryPath path,
        RecoveryTarget target,
        DrException failure,
        CancellationToken cancellation)
    {
        target = path.At is { } commit ? RecoveryTarget.To(commit, exclusive: true) : target;
        var failed = new RecoverySearch(target, path.Set.Label, path.Set.Repository, path.Timeline);
        return await FindAsync(deployment, failed, failure, cancellation).ConfigureAwait(false) switch
        {
            { Other: { } set } damage when failure.Cause is not DamagedData => failure.WithOnly(
                $"{damage.Finding} Repeat the command with: -BackupSet {set.Label} -Repository {set.Repository}"),
            { } damage => failure.With(damage.Finding),
            null => failure,
        };
    }

    /// <summary>Reads all repositories again. Returns null if the failure is not of a repository.</summary>
    /// <param name="failed">The search, with the set and the repository that have failed.</param>
    public static async Task<RepositoryDamage?> FindAsync(
        DeploymentSession deployment, RecoverySearch failed, DrException failure, CancellationToken cancellation)
    {
        var segment = failure.Cause as UnreadableSegment;
        var error = segment?.Reason ?? failure.ProgramError;
        var isOfBackup = segment is not null || failure.Cause is DamagedData || OfRepository().IsMatch(error);
        if (OfDisk().IsMatch(error) || !isOfBackup)
        {
            return null;
        }

        // Without advice, the first failure is still the one to report.
        return (await DrException.TryAsync(ReadAsync).ConfigureAwait(false)).Value;

        async Task<RepositoryDamage> ReadAsync()
        {
            var read = await FindRecoveryPath.ListAsync(deployment, failed with { Repository = null }, cancellation)
                .ConfigureAwait(false);
            read = segment is null ? read : read.Without(failed.Repository!.Value, segment);
            var windows = await ReadRecoveryWindows.ComputeAsync(deployment, read, [], null, cancellation)
                .ConfigureAwait(false);
            return Of(windows, failed, error, segment, isInData: failure.Cause is DamagedData);
        }
    }

    internal static RepositoryDamage Of(
        RecoveryWindows windows, RecoverySearch failed, string error, UnreadableSegment? segment = null,
        bool isInData = false)
    {
        var own = windows.Backups.FirstOrDefault(set => (set.Label, set.Repository) == (failed.Set, failed.Repository));
        var any = failed with { Set = null, Repository = null, StopsAtGap = failed.StopsAtGap && segment is null };
        var followed = new ChooseRecoveryPath(windows, any, null).Followed;

        // A set has files in the folders of those before it. Not each error names the file.
        var folder = Folder().Match(error) is { Success: true } named ? named.Groups[1].Value : null;
        var sets = windows.Backups.Where(set => set != own && !Needs(set, folder) && Reaches(set)).OrderBy(Rank)
            .ToList();

        // Advice only goes forward in one order, so that two damaged sets do not recommend each other.
        var later = sets.FindAll(set => own is null || Rank(set).CompareTo(Rank(own)) > 0);
        var full = folder is null ? failed.Set!.Split('_')[0] : null;
        var before = followed.Where(window => segment is not null && window.Hole == segment.Name)
            .FirstOrDefault(window => window.Repository == failed.Repository);
        var whole = before is null ? "" : $"The data before that segment is intact up to {Edge(before)}. ";

        // Damage that was backed up from the server is recent more often than not. Each full backup has its own copy.
        var apart = later.Find(set => isInData ? set.Type == PgBackRestBackupType.Full : !Needs(set, full));
        if ((apart ?? later.FirstOrDefault()) is { } other)
        {
            return new($"{whole}{Name(other)} reaches the same point.", other, null);
        }

        var rest = sets is []
            ? "No other backup set or repository reaches the same point. Get-PgRecoveryWindow shows what they reach."
            : $"Unless they have failed too, these reach the same point: {NameList.Of(sets.Select(Name), 3)}.";
        return new(whole + rest, null, segment is { IsDamaged: true } ? before : null);

        bool Needs(PgBackRestBackup set, string? label) => set.Repository == failed.Repository
            && (set.Label == label || set.References.Contains(label));

        bool Reaches(PgBackRestBackup set)
        {
            var search = any with { Set = set.Label, Repository = set.Repository };
            var end = followed.Where(window => window.Repository == set.Repository && window.Sets.Contains(set.Label));
            var far = followed.Where(window => window.Repository == failed.Repository).Max(one => (PgLsn?)one.ToLsn);
            return failed.Target.Kind switch
            {
                RecoveryTargetKind.Immediate => false,
                RecoveryTargetKind.Time or RecoveryTargetKind.Lsn => HasPath(search),

                // Each repository is listed at its own moment. While the primary lives, one without a gap is whole.
                RecoveryTargetKind.Latest => HasPath(search) && end.Any(one =>
                    windows.Read.Cluster.Primary is not null || !(one.ToLsn < far || one.ToLsn == far && IsCut())),
                _ => set.StoppedAt <= own?.StoppedAt && end.Any(one => one.Hole is null),
            };
        }

        bool IsCut() => segment is not null && followed.All(window => window.Repository != failed.Repository
            || window.Hole is not null);

        bool HasPath(RecoverySearch search) =>
            new ChooseRecoveryPath(windows, search, windows.Read.Cluster.Primary).Choose().Path is not null;
    }

    private static (int, long) Rank(PgBackRestBackup set) => (set.Repository, -set.StoppedAt.UtcTicks);

    private static string Name(PgBackRestBackup set) => $"{set.Label} in repository {set.Repository}";

    private static string Edge(PgRecoveryWindow window) =>
        (window.UpperEdgeIs == PgWindowEdge.Exact ? "" : "about ") + TargetTime.Text(window.UpperEdge);

    [GeneratedRegex(@"/(\d{8}-\d{6}F(?:_\d{8}-\d{6}[DI])?)/")]
    private static partial Regex Folder();

    [GeneratedRegex("No space left|quota exceeded|Read-only file system")]
    private static partial Regex OfDisk();

    [GeneratedRegex(
        @"/backup/|backup manifest|backup set \S+ is not valid|actual checksum|unexpected eof|cipher|unable to flush"
        + "|(zst|lz4|bz2|zlib threw) error|HTTP request|HostConnectError|unable to connect to|remote-\\d")]
    private static partial Regex OfRepository();
}
