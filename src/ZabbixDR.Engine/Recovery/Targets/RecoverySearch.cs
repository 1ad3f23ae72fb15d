using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>A recovery target, and the restrictions on the path to it.</summary>
/// <param name="Target">The recovery target.</param>
/// <param name="Set">The label of the backup set to restore; null for the last set that reaches the target.</param>
/// <param name="Repository">The repository's number; null for any.</param>
/// <param name="Timeline">The timeline to follow; null for the cluster's current one.</param>
public sealed record RecoverySearch(
    RecoveryTarget Target, string? Set = null, int? Repository = null, int? Timeline = null)
{
    /// <summary>The end of a backup set, without further WAL.</summary>
    public static RecoveryTarget EndOfBackup { get; } = new(RecoveryTargetKind.Immediate, null, IsExclusive: false);

    /// <summary>The time of a transaction, roughly; null if unknown. The search in the WAL begins there.</summary>
    public DateTimeOffset? Near { get; init; }

    /// <summary>The position of the commit or the restore point, if a search has found it already.</summary>
    public PgLsn? Commit { get; init; }

    /// <summary>Whether other transactions are searched in the same WAL. None may drop a database.</summary>
    public bool IsOneOfSeveral { get; init; }

    /// <summary>Whether <see cref="Near"/> is after the last archived commit, so older WAL is not searched.</summary>
    public bool IsRecent { get; init; }

    /// <summary>Whether a named set may be of another major version. A copy runs that version's programs.</summary>
    public bool IsForCopy { get; init; }

    /// <summary>Whether a recovery may end at a WAL gap before its target.</summary>
    public bool StopsAtGap { get; init; }

    /// <summary>Whether the recovery saves the WAL that a stopped single server has not archived.</summary>
    public bool SavesWal { get; init; }

    /// <summary>The advice at a WAL gap, for a command that takes no target; null for the usual one.</summary>
    public string? GapRemedy { get; init; }

    /// <summary>
    /// The server of a rebuild. pgBackRest reads no WAL there until a backup is restored, so the times of the archived
    /// files stand for those of the commits. PostgreSQL fails if it does not reach the target.
    /// </summary>
    public string? NewHost { get; init; }

    /// <summary>
    /// Whether a server is left out whose database no repository knows. A package has created it on the new host, so
    /// it tells nothing about the timeline and the backups that fit.
    /// </summary>
    public bool IgnoresUnknownDatabase { get; init; }

    /// <summary>The search that a result of another command stands for; null if it stands for none.</summary>
    public static RecoverySearch? Of(object? result) => result switch
    {
        PgRecoveryTarget { Target: not null } tested =>
            new(tested.Target, tested.Set, tested.Repository, tested.Timeline),
        PgBackRestBackup set => new(EndOfBackup, set.Label, set.Repository),
        PgRecoveryWindow window => new(EndOf(window), null, window.Repository, window.Timeline),
        PgRestorePoint point => new(RecoveryTarget.ToName(point.Name)),
        _ => null,
    };

    /// <summary>The WAL that the path will probably need; null if it may need any.</summary>
    internal WalScope? ScopeIn(DeploymentSession deployment) => StopsAtGap ? null : new()
    {
        Set = Set,
        Time = Target.AsTime ?? Near,
        Lsn = Target.AsLsn ?? Commit ?? SeenIn(deployment),
        IsEndOfSet = Target.Kind == RecoveryTargetKind.Immediate,
    };

    /// <summary>Where this session has seen the commit of the target's transaction.</summary>
    internal PgLsn? SeenIn(DeploymentSession deployment) => Target.Kind == RecoveryTargetKind.Xid
        && deployment.SeenCommits.TryGetValue(uint.Parse(Target.Value!, CultureInfo.InvariantCulture), out var seen)
            ? seen
            : null;

    // A recovery to a time needs a later commit, so only the position reaches the last one. Without a position the end
    // is not known, and the recovery says why.
    private static RecoveryTarget EndOf(PgRecoveryWindow window) => window.UpperEdgeLsn is { } lastCommit
        ? RecoveryTarget.To(lastCommit, exclusive: false)
        : RecoveryTarget.To(window.UpperEdge, exclusive: false);
}
