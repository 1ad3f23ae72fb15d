using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets.Paths;

/// <summary>
/// The windows that a search may use. If it names no timeline, only the cluster's current timeline is followed. A
/// damaged backup set is in no window unless the search names it.
/// </summary>
internal sealed class FollowedWindows(RecoveryWindows windows, RecoverySearch search)
{
    /// <summary>The windows that may be used, the best first.</summary>
    public IReadOnlyList<PgRecoveryWindow> Usable { get; } = Follow(windows, search);

    /// <summary>The windows of other timelines.</summary>
    public IEnumerable<PgRecoveryWindow> Others => windows.Windows.Where(
        window => !IsOfEarlierDatabase(window) && Usable.All(usable => usable.Timeline != window.Timeline));

    /// <summary>Whether a window is certain to reach the target time or position.</summary>
    public bool Covers(PgRecoveryWindow window)
    {
        if (search.Target.AsTime is { } time)
        {
            return window.From <= time && time < window.UpperEdge
                && (window.UpperEdgeIs == PgWindowEdge.Exact || search.NewHost is not null);
        }

        return search.Target.AsLsn is { } lsn && window.FromLsn <= lsn && lsn <= window.UpperEdgeLsn;
    }

    public IEnumerable<PgBackRestBackup> SetsOf(PgRecoveryWindow window) => windows.SetsOf(window).OrderBy(StopOf);

    public static PgLsn StopOf(PgBackRestBackup set) => PgLsn.Parse(set.LsnStop!);

    public static bool IsOfEarlierDatabase(PgRecoveryWindow window) =>
        window.Branch == PgTimelineBranch.EarlierDatabase;

    private static IReadOnlyList<PgRecoveryWindow> Follow(RecoveryWindows windows, RecoverySearch search)
    {
        var followed = windows.Windows.Where(window => IsFollowed(windows, window, search))
            .Where(window => search.Repository is null || search.Repository == window.Repository)
            .Where(window => search.Target.Kind != RecoveryTargetKind.Latest
                || new KeptSetEnds(windows).Of(window) is null);
        if (search.Set is { } label)
        {
            followed = followed.Where(window => window.Sets.Contains(label))
                .Select(window => From(window, windows.SetsOf(window).First(set => set.Label == label)));
        }

        // An earlier database has timelines with the same numbers, and only its own major version can recover it. So
        // it is followed only if nothing else can be meant, and the topology has that version.
        var byDatabase = followed.ToLookup(IsOfEarlierDatabase);
        var takesAnyVersion = search is { IsForCopy: true, Set: not null };
        followed = byDatabase.Contains(false) ? byDatabase[false] : byDatabase[true].Where(window => takesAnyVersion
            || windows.SetsOf(window).All(set => set.DatabaseVersion == $"{windows.PostgresVersion}"));
        return
        [
            .. followed.OrderByDescending(window => window.IsCurrent)
                .ThenByDescending(window => window.ToLsn)
                .ThenBy(window => window.Repository),
        ];
    }

    private static bool IsFollowed(RecoveryWindows windows, PgRecoveryWindow window, RecoverySearch search)
    {
        if (search.Timeline is { } timeline)
        {
            return window.Timeline == timeline;
        }

        // The end of a backup set is the same state on every timeline. So a set of a timeline that the cluster has left
        // needs only its label. That of a kept set may look foreign, because the history files have expired.
        var isEndOfSet = search is { Set: not null, Target.Kind: RecoveryTargetKind.Immediate };
        var isOwn = window.Branch is PgTimelineBranch.Left or PgTimelineBranch.EarlierDatabase
            || windows.SetsOf(window).Any(set => set.Label == search.Set && (set.IsKept || set.IsPastRetention));
        return window.Branch == PgTimelineBranch.Current || (isOwn && isEndOfSet);
    }

    private static PgRecoveryWindow From(PgRecoveryWindow window, PgBackRestBackup set) =>
        window with { Sets = [set.Label], From = RecoverySpan.SurelyStopped(set), FromLsn = StopOf(set) };
}
