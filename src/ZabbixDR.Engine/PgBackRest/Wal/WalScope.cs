namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>
/// The part of a long archive that is listed for one target: from the backup set before it to the one after it, and
/// from the newest set to the end. The beginning and the end of each timeline are listed too, because they decide
/// between timelines. It is only a forecast: whoever relies on a segment must check that it was listed.
/// </summary>
internal sealed record WalScope
{
    // Each folder has 4 GiB of WAL. One command lists so few sooner than one command for each.
    private const int FewFolders = 8;

    /// <summary>Only what follows the newest set.</summary>
    public static WalScope Newest { get; } = new();

    /// <summary>The label of the set to begin with; null for the last one before the target.</summary>
    public string? Set { get; init; }

    public DateTimeOffset? Time { get; init; }

    public PgLsn? Lsn { get; init; }

    /// <summary>Whether the target is the end of <see cref="Set"/>.</summary>
    public bool IsEndOfSet { get; init; }

    /// <summary>Whether all WAL after the target is needed too.</summary>
    public bool IsToEnd { get; init; }

    /// <summary>Whether the sets lie so far apart that it pays to list only some folders.</summary>
    public static bool IsLong(IEnumerable<PgBackRestBackup> sets) => FoldersBetween(sets) > FewFolders;

    /// <summary>The same for the first and the last segment of a database, which may be far from any set.</summary>
    public static bool IsLong(string? first, string? last) =>
        first is not null && last is not null && PlaceOf(last).High - PlaceOf(first).High > FewFolders;

    /// <summary>How many time limits a listing gets: one more for each 1,000 folders within the retention.</summary>
    public static int TimeFactor(IEnumerable<PgBackRestBackup> sets) => sets.Where(set => !set.IsPastRetention)
        .GroupBy(set => (set.Repository, set.DatabaseId)).Sum(one => (int)(FoldersBetween(one) / 1000)) + 1;

    /// <summary>Chooses among the folders of an archive.</summary>
    /// <param name="folders">Their names.</param>
    /// <param name="sets">The sets of the archive's database.</param>
    public IReadOnlyList<string> Choose(IReadOnlyList<string> folders, IEnumerable<PgBackRestBackup> sets)
    {
        var all = sets.Where(HasWal).OrderBy(set => set.StoppedAt).ToList();
        var sound = all.FindAll(set => set is { IsDamaged: false, IsOutsideHistory: false });
        var named = all.Find(set => set.Label == Set);
        var first = named ?? sound.FindLast(IsBefore) ?? sound.FirstOrDefault();
        var next = IsEndOfSet ? named : sound.Find(set => !IsToEnd && !IsBefore(set));
        var edges = folders.Order(StringComparer.Ordinal).GroupBy(folder => PlaceOf(folder).Timeline)
            .SelectMany(timeline => timeline.Take(1).Concat(timeline.TakeLast(2)));
        return [.. edges.Union(Between(first, next)).Union(Between(sound.LastOrDefault(), null))];

        // The first commit after a set may be in the next folder.
        IEnumerable<string> Between(PgBackRestBackup? from, PgBackRestBackup? to) => folders.Where(folder =>
            from is not null && PlaceOf(folder).CompareTo(PlaceOf(from.WalStart!)) >= 0
            && (to is null || PlaceOf(folder).High <= PlaceOf(to.WalStop!).High + 1));
    }

    private bool IsBefore(PgBackRestBackup set) =>
        Lsn is { } position ? PgLsn.Parse(set.LsnStop!) <= position : !(RecoverySpan.SurelyStopped(set) > Time);

    private static long FoldersBetween(IEnumerable<PgBackRestBackup> sets) =>
        sets.Where(HasWal).Select(set => PlaceOf(set.WalStart!).High).ToList() is [_, ..] numbers
            ? numbers.Max() - numbers.Min()
            : 0;

    private static bool HasWal(PgBackRestBackup set) =>
        set is { WalStart: not null, WalStop: not null, LsnStop: not null };

    private static (long Timeline, long High) PlaceOf(string name) => (Number(name[..8]), Number(name[8..16]));

    private static long Number(string digits) =>
        long.Parse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
