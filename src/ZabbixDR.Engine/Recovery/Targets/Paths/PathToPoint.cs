using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets.Paths;

/// <summary>Chooses the path to a time or a WAL position.</summary>
internal sealed class PathToPoint(
    RecoveryWindows windows, RecoverySearch search, FollowedWindows followed, PrimaryNode? archiving)
{
    private const string ByPosition = "-TargetXid and -TargetLsn do not depend on a clock.";

    public RecoveryVerdict Choose()
    {
        // Only a commit from a wrong clock lets a window reach a time that has not come yet.
        if (ClockSkew.IsInFuture(search.Target.AsTime, Clock.Now) && followed.Usable.Any(followed.Covers))
        {
            return windows.Refused(
                $"it is in the future. {WrongClock(followed.Usable.First(followed.Covers))}", ByPosition);
        }

        if (Within(followed.Usable) is { } archived)
        {
            return RecoveryVerdict.Reached(archived);
        }

        if (archiving is not null && Within([.. followed.Usable.Select(Extend)]) is { } path)
        {
            var why = $"{path.Set.Label} had stopped by then, and the primary has yet to archive its newest WAL";
            return RecoveryVerdict.Reached(path with { Why = why, NeedsMoreWal = true });
        }

        if (windows.Windows.Where(FollowedWindows.IsOfEarlierDatabase).LastOrDefault(MayCover) is { } earlier)
        {
            var last = followed.SetsOf(earlier).LastOrDefault(HadStopped);
            return windows.Refused(
                $"{WhyNot()}; older backup sets reach it, but {PathRefusals.BeforeUpgrade}",
                windows.RemedyAfterUpgrade(last));
        }

        var elsewhere = search.Timeline is null ? followed.Others.Where(followed.Covers).ToList() : [];
        var before = followed.Usable.Where(window => window.UpperEdge <= search.Target.AsTime
            || window.UpperEdgeLsn < search.Target.AsLsn).MaxBy(window => window.ToLsn);
        if (elsewhere.Count == 0 && before?.Hole is not null && search.StopsAtGap)
        {
            var gap = new PathAtGap(windows, search, followed);
            return gap.OnlyEndOfSet(before) ?? gap.BeforeGap(before);
        }

        var remedy = before switch
        {
            { Hole: not null } => search.GapRemedy,
            not null when search.NewHost is not null => "Omit -TargetTime: everything in the archive is earlier.",
            _ => null,
        };
        return elsewhere.Count == 0
            ? windows.Refused(WhyNot(), remedy)
            : windows.Ambiguous(
                $"{WhyNot()}; another timeline reaches it: {PathRefusals.Names(elsewhere)}",
                PathRefusals.OtherTimeline);
    }

    // Extends the primary's own window to its current time and position, which are beyond the archived WAL.
    private PgRecoveryWindow Extend(PgRecoveryWindow window)
    {
        var (now, exact) = (Clock.Now, PgWindowEdge.Exact);
        return window.IsCurrent && window.Timeline == archiving!.Timeline && new KeptSetEnds(windows).Of(window) is null
            ? window with { UpperEdge = now, UpperEdgeIs = exact, UpperEdgeLsn = archiving.Lsn }
            : window;
    }

    // The last commit of an earlier database is not known, only the end of its archive.
    private bool MayCover(PgRecoveryWindow window) => search.Target.AsTime is { } time
        ? window.From <= time && time <= window.UpperEdge
        : window.FromLsn <= search.Target.AsLsn && search.Target.AsLsn < window.ToLsn;

    private RecoveryPath? Within(IReadOnlyList<PgRecoveryWindow> candidates)
    {
        if (candidates.FirstOrDefault(followed.Covers) is not { } window)
        {
            return null;
        }

        var set = followed.SetsOf(window).Last(HadStopped);
        var wal = search.Target.AsTime is null
            ? $"the archived WAL has a record at {window.UpperEdgeLsn}, which is not earlier"
            : $"the WAL has a commit at {TargetTime.Text(window.UpperEdge)}, which is later";
        var why = search.Target.AsTime is not null && ClockSkew.IsInFuture(window.UpperEdge, Clock.Now)
            ? $"{set.Label} had stopped by then. {WrongClock(window)}. If the target is later than the clock's jump, "
                + $"the recovery stops too early, at that jump. {ByPosition.TrimEnd('.')}"
            : $"{set.Label} had stopped by then, and {wal}";
        return new RecoveryPath(set, window.Timeline, why, NeedsMoreWal: false);
    }

    private static string WrongClock(PgRecoveryWindow window) =>
        $"The primary's clock is or was ahead: the last archived commit is dated {TargetTime.Text(window.UpperEdge)}";

    private bool HadStopped(PgBackRestBackup set) => search.Target.AsTime is { } time
        ? RecoverySpan.SurelyStopped(set) <= time
        : FollowedWindows.StopOf(set) <= search.Target.AsLsn;

    private string WhyNot() => new ExplainUncoveredTarget(windows, followed.Usable).WhyNot(search.Target);
}
