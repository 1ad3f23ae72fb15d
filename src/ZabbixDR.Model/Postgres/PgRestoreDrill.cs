namespace ZabbixDR;

/// <summary>
/// The result of a restore drill: a backup set was restored to a temporary instance, recovered to a target, and
/// checked.
/// </summary>
[TypeData(nameof(Node), nameof(Set), nameof(Target), nameof(Passed), nameof(Elapsed), SerializationDepth = 3)]
public sealed record PgRestoreDrill
{
    /// <summary>The id. It is part of the names of the systemd unit and of the directory.</summary>
    public required string Id { get; init; }

    /// <summary>The node on which the drill ran.</summary>
    public required string Node { get; init; }

    /// <summary>The start, in UTC.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>The backup set.</summary>
    public required string Set { get; init; }

    /// <summary>The number of the repository that provided the set and the WAL.</summary>
    public required int Repository { get; init; }

    /// <summary>The timeline that the recovery followed.</summary>
    public required int Timeline { get; init; }

    /// <summary>The target of the recovery.</summary>
    public required RecoveryTarget Target { get; init; }

    /// <summary>
    /// Where PostgreSQL stopped, from its own log; empty for the end of the archive, or if it did not reach the target.
    /// </summary>
    public required string Stop { get; init; }

    /// <summary>The commit time of the last replayed transaction, in UTC; null if there was none.</summary>
    public DateTimeOffset? ReachedTime { get; init; }

    /// <summary>The position of the last replayed WAL record; null if PostgreSQL did not report it.</summary>
    public PgLsn? ReachedLsn { get; init; }

    /// <summary>The checks in order, each with its result.</summary>
    public required IReadOnlyList<DrCheck> Checks { get => field.Listed(); init; }

    /// <summary>
    /// True if no check failed and the target was reached: this backup set can be recovered, and Zabbix starts on it
    /// if that was tried.
    /// </summary>
    public bool Passed => Checks.All(check => check.Status is not (CheckStatus.Fail or CheckStatus.Error))
        && Checks.Any(check => check is { Id: "drill.target", Status: CheckStatus.Pass });

    /// <summary>Facts about the recovered database, by name.</summary>
    public required IReadOnlyDictionary<string, string> Content { get; init => field = value.Listed(); }

    /// <summary>The start of Zabbix on the copy; null without -StartZabbix or -ZabbixProgram.</summary>
    public PgDrillZabbixStart? Zabbix { get; init; }

    /// <summary>The duration of each phase.</summary>
    public required IReadOnlyList<PgDrillPhase> Phases { get => field.Listed(); init; }

    /// <summary>The time from the start to the end of the last phase. The files are removed after that.</summary>
    public TimeSpan Elapsed => Phases.Aggregate(TimeSpan.Zero, (sum, phase) => sum + phase.Elapsed);

    /// <summary>
    /// Estimated time to restore the newest backup set and replay all archived WAL after it, at the speed of this
    /// drill. By default a drill has one process at a low priority, so a real recovery can be faster. Add the time to
    /// stop the service, to switch it to the restored data, and to decide. Null if the speed is not known, for example
    /// if less than 16 MiB of WAL were replayed.
    /// </summary>
    public TimeSpan? EstimatedRecovery { get; init; }

    /// <summary>The directory of the kept instance on <see cref="Node"/>; null without -Keep.</summary>
    public string? KeptDirectory { get; init; }

    /// <summary>
    /// The time when the kept instance is stopped and removed automatically, in UTC; null without -Keep.
    /// </summary>
    public DateTimeOffset? KeptUntil { get; init; }

    /// <summary>A command for the node that opens psql on the kept instance; null without -Keep.</summary>
    public string? PsqlCommand { get; init; }

    /// <summary>
    /// A command for the node that dumps one table of the kept instance, for pg_restore. For a hypertable or a
    /// partitioned table it dumps all rows, as SQL for psql. Null without -Keep.
    /// </summary>
    public string? DumpCommand { get; init; }

    /// <summary>A command for the node that stops and removes the kept instance; null without -Keep.</summary>
    public string? EndCommand { get; init; }
}
