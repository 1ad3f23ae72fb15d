using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Recovery.Targets.Paths;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Chooses the backup set and the timeline of a recovery, by the kind of its target.</summary>
/// <param name="windows">The recovery windows.</param>
/// <param name="archiving">
/// The primary, if it archives its remaining WAL before the recovery starts; null if only the WAL that is already
/// archived counts.
/// </param>
internal sealed class ChooseRecoveryPath(RecoveryWindows windows, RecoverySearch search, PrimaryNode? archiving)
{
    private readonly FollowedWindows _followed = new(windows, search);

    /// <inheritdoc cref="FollowedWindows.Usable"/>
    public IReadOnlyList<PgRecoveryWindow> Followed => _followed.Usable;

    /// <inheritdoc cref="FollowedWindows.Others"/>
    public IEnumerable<PgRecoveryWindow> Others => _followed.Others;

    /// <inheritdoc cref="FollowedWindows.Covers"/>
    public bool Covers(PgRecoveryWindow window) => _followed.Covers(window);

    /// <summary>
    /// Chooses the path to any target except a transaction or a restore point, which only the WAL can locate.
    /// </summary>
    public RecoveryVerdict Choose() => OrKeptEnd(search.Target.Kind switch
    {
        _ when Followed.Count == 0 => new ExplainNoWindow(windows, search, _followed).Refuse(),
        RecoveryTargetKind.Time or RecoveryTargetKind.Lsn =>
            new PathToPoint(windows, search, _followed, archiving).Choose(),
        RecoveryTargetKind.Immediate => Immediate(),
        _ => Latest(),
    });

    /// <summary>The verdict for a transaction ID that the primary has not assigned yet.</summary>
    /// <param name="next">The next transaction ID of the primary.</param>
    public static RecoveryVerdict NotAssigned(uint next) => RecoveryVerdict.Refused(
        $"the primary has not assigned this transaction ID yet; the next one is {next}",
        "Check the number: Find-PgRecoveryTarget lists transactions and what they changed. "
            + "For a transaction on a timeline that the database has left, add -TargetTimeline.");

    /// <summary>The verdict for a transaction or a restore point that the WAL does not contain.</summary>
    public RecoveryVerdict NotInWal() => OrKeptEnd(windows.Refused(
        "it is not in the archived WAL that follows the backup sets, since "
            + TargetTime.Text(Followed.Min(one => one.From))
            + (windows.Windows.Any(FollowedWindows.IsOfEarlierDatabase)
                ? $"; older sets were not searched: {PathRefusals.BeforeUpgrade}"
                : ""),
        "If it was committed in the last few minutes, the primary may not have archived it yet: wait, or run "
            + "Find-PgRecoveryTarget -After 5m -ArchiveWal. Get-PgRecoveryWindow shows what the archive has."));

    /// <summary>
    /// The newest backup set of the best window, for a target that may be in WAL which the primary has not archived
    /// yet.
    /// </summary>
    public RecoveryVerdict SearchAgain()
    {
        const string Why = "the search is repeated after the primary has archived its remaining WAL";
        return Followed[0].Hole is null && new KeptSetEnds(windows).Of(Followed[0]) is null
            ? Reached(Followed[0], Why, needsMoreWal: true)
            : NotInWal();
    }

    // The usual advice at a gap is to repair it or to accept it. This gap is intended, and -Immediate avoids it.
    private RecoveryVerdict OrKeptEnd(RecoveryVerdict verdict)
    {
        // Another timeline, or a repository that could not be read, may reach the target.
        var mayBeElsewhere = search.Set is null
            && (windows.Failures.Count > 0 || (verdict.IsAmbiguous && search.Target.AsTime is not null));
        if (verdict.Path is { Gap: null } || mayBeElsewhere || search.Target.Kind == RecoveryTargetKind.Immediate
            || new KeptSetEnds(windows).MeantBy(search) is not { } set)
        {
            return verdict;
        }

        return windows.Refused(
            $"{set.Label} was kept beyond the retention, and the WAL after it has expired: it restores only to its own "
                + $"end, {TargetTime.Text(set.StoppedAt)}",
            $"To recover to that end, replace the target with: -Immediate -BackupSet {set.Label} -Repository "
                + $"{set.Repository}. Get-PgRecoveryWindow shows what the other sets reach.",
            new OtherPath.EndOfSet(set));
    }

    private RecoveryVerdict Immediate()
    {
        var set = Followed.SelectMany(_followed.SetsOf).MaxBy(FollowedWindows.StopOf)!;
        var why = search.Set is null
            ? $"{set.Label} is the newest intact backup set"
            : $"{set.Label} exists, with the WAL that it needs";
        return RecoveryVerdict.Reached(new RecoveryPath(set, set.Timeline!.Value, why, NeedsMoreWal: false));
    }

    private RecoveryVerdict Latest()
    {
        // In each repository only the window that reaches furthest counts: a window that ends at a hole is not the
        // latest state. Without a primary, a repository without a hole may just be days behind.
        var window = Followed.GroupBy(window => window.Repository)
            .Select(repository => repository.MaxBy(window => window.ToLsn)!)
            .OrderBy(window => window.Hole is not null && windows.Read.Cluster.Primary is not null)
            .ThenByDescending(window => window.ToLsn)
            .ThenBy(window => window.Hole is not null)
            .ThenBy(window => window.Repository)
            .First();
        var newest = $"{_followed.SetsOf(window).Last().Label} is the newest usable backup set";
        if (window.Hole is null)
        {
            return Reached(window, $"{newest}, and no WAL after it is missing", archiving is not null);
        }

        var gap = new PathAtGap(windows, search, _followed);
        return gap.OnlyEndOfSet(window) ?? (search.StopsAtGap ? gap.BeforeGap(window) : gap.EndsAtHole(window));
    }

    private RecoveryVerdict Reached(PgRecoveryWindow window, string why, bool needsMoreWal) =>
        RecoveryVerdict.Reached(new RecoveryPath(_followed.SetsOf(window).Last(), window.Timeline, why, needsMoreWal));
}
