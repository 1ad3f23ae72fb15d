using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>The amount of data that a recovery to the latest state restores and replays.</summary>
/// <param name="Data">The database size of the newest backup set, in bytes; null if there is no set.</param>
/// <param name="Wal">The archived WAL since the start of that set, in bytes.</param>
internal sealed record DrillEstimate(long? Data, long Wal)
{
    // One segment of the default size. With less WAL, a drill measures mostly the start of the server.
    private const long MinimumReplayed = 16 << 20;

    public static DrillEstimate Of(RecoveryWindows windows)
    {
        var window = windows.Windows.Where(window => window.IsCurrent).MaxBy(window => window.ToLsn);
        return window is not null && windows.SetsOf(window).MaxBy(set => PgLsn.Parse(set.LsnStop!)) is { } newest
            ? new DrillEstimate(newest.DatabaseSize, window.ToLsn - PgLsn.Parse(newest.LsnStart!))
            : new DrillEstimate(null, 0);
    }

    /// <summary>
    /// The duration of such a recovery at the pace of a drill; null if the drill did not measure one.
    /// </summary>
    public TimeSpan? At(IReadOnlyList<PgDrillPhase> phases) =>
        Data is { } data
        && Pace(phases, PgDrillSubject.Restore) is { } restore
        && Pace(phases, PgDrillSubject.Target) is { } replay
            ? TimeSpan.FromSeconds(Math.Ceiling((data / (double)restore) + (Wal / (double)replay)))
            : null;

    private static long? Pace(IReadOnlyList<PgDrillPhase> phases, PgDrillSubject subject)
    {
        var phase = phases.FirstOrDefault(phase => phase.Subject == subject && phase.Bytes >= MinimumReplayed);
        return phase?.Pace is > 0 and var pace ? pace : null;
    }
}
