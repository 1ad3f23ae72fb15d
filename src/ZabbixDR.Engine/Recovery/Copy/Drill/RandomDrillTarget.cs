using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>Chooses a random recovery target for a drill.</summary>
internal static class RandomDrillTarget
{
    /// <summary>
    /// Chooses one of the backup sets, each with the same probability, and a time for which a real recovery would use
    /// that set: after the set stopped, before the next set stopped, and before the last archived commit. If there is
    /// no such time, the target is the end of the set. A set that is past the retention is left out: it would test
    /// neither the recent backups nor their WAL.
    /// </summary>
    /// <param name="windows">The recovery windows.</param>
    /// <param name="request">The options of the drill.</param>
    /// <param name="random">The random number generator.</param>
    /// <returns>The search; null if no backup set matches the options.</returns>
    public static RecoverySearch? Choose(RecoveryWindows windows, DrillRequest request, Random random)
    {
        var choices = windows.Windows.Where(window => Matches(window, request))
            .SelectMany(window => windows.SetsOf(window).Select(set => (Window: window, Set: set)))
            .Where(choice => (request.Set is null || choice.Set.Label == request.Set) && !choice.Set.IsPastRetention)
            .ToList();
        if (choices.Count == 0)
        {
            return null;
        }

        var (window, set) = choices[random.Next(choices.Count)];
        var from = RecoverySpan.SurelyStopped(set);
        var next = windows.SetsOf(window).Select(RecoverySpan.SurelyStopped)
            .Where(stopped => stopped > from).Append(window.UpperEdge).Min();
        var target = window.UpperEdgeIs == PgWindowEdge.Exact && from < next
            ? RecoveryTarget.To(from + TimeSpan.FromTicks(random.NextInt64((next - from).Ticks)), exclusive: false)
            : RecoverySearch.EndOfBackup;
        return new RecoverySearch(target, set.Label, window.Repository, window.Timeline);
    }

    private static bool Matches(PgRecoveryWindow window, DrillRequest request)
    {
        var isFollowed = request.Timeline is { } timeline
            ? window.Timeline == timeline && window.Branch != PgTimelineBranch.EarlierDatabase
            : window.Branch == PgTimelineBranch.Current;
        return isFollowed && (request.Repository is null || request.Repository == window.Repository);
    }
}
