using ZabbixDR.Engine.PgBackRest.Output;

namespace ZabbixDR.Engine.PgBackRest.Keeping;

/// <summary>
/// The steps that apply the retention to one repository and spare its kept sets. The scheduled jobs have the same
/// rules in expiry.awk.
/// </summary>
/// <param name="repository">The repository's number.</param>
/// <param name="all">The sets of this repository and of others, oldest first.</param>
/// <param name="report">A dry run of pgBackRest with the retention, which ignores what is kept.</param>
internal sealed class ExpiryPlan(int repository, IEnumerable<PgBackRestBackup> all, ExpireReport report)
{
    private const int FullLabelLength = 16;

    private readonly HashSet<string> _due =
        [.. report.Sets.Where(set => set.Repository == repository).Select(set => set.Label)];

    public int Repository => repository;

    public IReadOnlyList<PgBackRestBackup> Sets { get; } = [.. all.Where(set => set.Repository == repository)];

    /// <summary>A set whose mark cannot be read; null if there is none. With one, nothing may expire.</summary>
    public PgBackRestBackup? Unreadable =>
        Sets.FirstOrDefault(set => set.KeptAs.HasFlag(PgBackRestKeep.UnreadableMark));

    public IReadOnlyList<PgBackRestBackup> Expiring => [.. Sets.Where(set => IsDue(set) && !set.IsKept)];

    /// <summary>The first step: the kept sets to annotate, because the WAL after them is about to expire.</summary>
    public IReadOnlyList<PgBackRestBackup> ToAnnotate =>
        [.. Sets.Where(set => set is { IsKept: true, IsPastRetention: false } && IsPast(set))];

    /// <summary>The second step: the sets to remove, newest first. Their dependent sets go with them.</summary>
    public IReadOnlyList<PgBackRestBackup> ToRemove
    {
        get
        {
            var labels = Expiring.Select(set => set.Label).ToHashSet<string?>();
            return [.. Expiring.Where(set => !labels.Contains(set.Prior)).Reverse()];
        }
    }

    /// <summary>
    /// The third step: the number of full backups that keep all their WAL, while older sets keep only their own. Null
    /// if pgbackrest.conf has a retention of WAL, or if no WAL may expire.
    /// </summary>
    /// <remarks>
    /// pgBackRest removes the segments whose names sort before the start of the oldest of these backups. After a
    /// restore by hand onto a lower timeline, that is all WAL of the newer backups.
    /// </remarks>
    public int? WalOfFulls
    {
        get
        {
            var recent = Sets.Where(set => !IsPast(set)).ToList();
            var hasLowerStart = recent.GroupBy(set => set.DatabaseId).Any(database => database.Any(
                set => set.WalStart is not null && string.CompareOrdinal(set.WalStart, database.First().WalStart) < 0));
            return recent.Count == 0 || hasLowerStart || report.HasWalRetention(repository)
                ? null
                : recent.Count(set => set.Type == PgBackRestBackupType.Full);
        }
    }

    /// <summary>
    /// Before all steps: the set that gets the recorded retention. A repository that had no set at the installation
    /// gets the record with its first one.
    /// </summary>
    public (PgBackRestBackup Set, RetentionRecord Record)? ToRecord(RepositorySettings settings) =>
        Sets is [var first] && RetentionRecord.Of(first) is null && RetentionRecord.Of(settings) is { } own
            ? (first, own)
            : RetentionRecord.ToCopy(Sets, repository);

    /// <summary>Whether pgBackRest itself would remove a set.</summary>
    public bool IsDue(PgBackRestBackup set) => _due.Contains(set.Label);

    /// <summary>The same plan for sets that were read again.</summary>
    public ExpiryPlan With(IEnumerable<PgBackRestBackup> sets) => new(repository, sets, report);

    // The WAL after a set expires with its full backup, and not with the retention of differential backups.
    private bool IsPast(PgBackRestBackup set) => _due.Contains(set.Label[..FullLabelLength]);
}
