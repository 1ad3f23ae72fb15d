namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A recovery target with the way to it. What is null, the recovery chooses.</summary>
/// <param name="Target">Where the recovery stops.</param>
/// <param name="Set">The label of the backup set to restore.</param>
/// <param name="Repository">The number of the repository.</param>
/// <param name="Timeline">The timeline to follow.</param>
internal sealed record RecoveryPoint(
    RecoveryTarget Target, string? Set = null, int? Repository = null, int? Timeline = null)
{
    /// <summary>The end of a backup set, without further WAL.</summary>
    public static RecoveryTarget EndOfBackup { get; } = new(RecoveryTargetKind.Immediate, null, IsExclusive: false);

    /// <summary>The point that a result of another command stands for; null if it stands for none.</summary>
    public static RecoveryPoint? Of(object? result) => result switch
    {
        PgRecoveryTarget { Target: not null } tested =>
            new(tested.Target, tested.Set, tested.Repository, tested.Timeline),
        PgBackRestBackup set => new(EndOfBackup, set.Label, set.Repository),
        PgRecoveryWindow window => new(EndOf(window), null, window.Repository, window.Timeline),
        PgRestorePoint point => new(RecoveryTarget.ToName(point.Name)),
        _ => null,
    };

    // A recovery to a time needs a later commit, so only the position reaches the last one. Without a position the end
    // is not known, and the recovery says why.
    private static RecoveryTarget EndOf(PgRecoveryWindow window) => window.UpperEdgeLsn is { } lastCommit
        ? RecoveryTarget.To(lastCommit, exclusive: false)
        : RecoveryTarget.To(window.UpperEdge, exclusive: false);
}
