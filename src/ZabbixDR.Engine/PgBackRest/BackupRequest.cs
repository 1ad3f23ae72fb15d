using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;

namespace ZabbixDR.Engine.PgBackRest;

/// <summary>What to back up, where to, and under which limits.</summary>
/// <param name="Type">
/// The backup type. If there is no backup to build on, pgBackRest warns and makes a full one.
/// </param>
/// <param name="Repository">The repository's number; null for the first one in the node's configuration.</param>
/// <param name="TimeLimit">
/// The longest time that the backup may run. It grows with the data: measure one backup and allow several times as
/// long. pgBackRest itself ends a backup whose workers stop responding (protocol-timeout, 30 min).
/// </param>
public sealed record BackupRequest(PgBackRestBackupType Type, int? Repository, TimeSpan TimeLimit)
{
    /// <summary>
    /// The annotation key under which a set names its run. It remains after the node has deleted the run's journal.
    /// </summary>
    public const string RunAnnotation = "zabbixdr-run";

    /// <summary>24 h: enough for terabytes over a slow network.</summary>
    public static readonly TimeSpan DefaultTimeLimit = TimeSpan.FromHours(24);

    /// <summary>The longest time to wait for another pgBackRest to end; null to fail at once if one runs.</summary>
    public TimeSpan? WaitLimit { get; init; }

    /// <summary>True to back up even if the set is not expected to fit.</summary>
    public bool SkipSpaceCheck { get; init; }

    /// <summary>
    /// True to expire nothing after the backup, whatever the retention is. Older sets may still be needed.
    /// </summary>
    public bool KeepsAll { get; init; }

    /// <summary>The mark that protects the new set; null for none.</summary>
    public KeepMark? Keep { get; init; }

    /// <summary>True to read all files from the primary, even if the configuration has backup-standby.</summary>
    public bool IsFromPrimary { get; init; }

    /// <summary>True to put the primary in service, even if the repository has recorded another server.</summary>
    public bool TakesOver { get; init; }

    /// <summary>The record that the new set gets; null for none.</summary>
    internal HistoryRecord? History { get; init; }

    /// <summary>The servers that pgBackRest must not wait for, by the N of their options pgN-*.</summary>
    internal IReadOnlyList<int> SkippedServers { get; init; } = [];

    /// <summary>
    /// The run that makes the backup, written to the set as <see cref="RunAnnotation"/> (pgBackRest 2.41); null for
    /// none.
    /// </summary>
    public string? Run { get; init; }
}
