namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>The options of a restore drill.</summary>
public sealed record DrillRequest
{
    /// <summary>The default of <see cref="TimeLimit"/>.</summary>
    public static readonly TimeSpan DefaultTimeLimit = TimeSpan.FromHours(24);

    /// <summary>The recovery target; null for a random time.</summary>
    public RecoveryTarget? Target { get; init; }

    /// <summary>The time of a target that is a transaction, roughly; null if unknown.</summary>
    public DateTimeOffset? Near { get; init; }

    /// <summary>The position of that transaction's commit, if a search has found it already.</summary>
    public PgLsn? Commit { get; init; }

    /// <summary>
    /// The label of the backup set; null for the last set that reaches the target, or for a random one.
    /// </summary>
    public string? Set { get; init; }

    /// <summary>The repository's number; null for any.</summary>
    public int? Repository { get; init; }

    /// <summary>The timeline to follow; null for the cluster's current one.</summary>
    public int? Timeline { get; init; }

    /// <summary>
    /// The node that runs the drill; null for the first suitable one. Nodes of role scratch are tried first, the
    /// primary last.
    /// </summary>
    public string? Node { get; init; }

    /// <summary>A site whose nodes are not used, as if it was lost; null for none.</summary>
    public string? WithoutSite { get; init; }

    /// <summary>The parent of the drill's own directory; null for the parent of the data directory.</summary>
    public string? Directory { get; init; }

    /// <summary>The number of parallel processes of the restore and of pg_amcheck.</summary>
    public int Processes { get; init; } = 1;

    /// <summary>
    /// The checks to skip. pg_amcheck and pg_checksums read the whole database, so their duration grows with its size.
    /// </summary>
    public IReadOnlyList<PgDrillSubject> Skipped { get; init; } = [];

    /// <summary>Whether to keep the recovered instance running.</summary>
    public bool Keep { get; init; }

    /// <summary>
    /// The maximum duration, counted from the start of the drill. The drill is then stopped and removed, and a kept
    /// instance too.
    /// </summary>
    public TimeSpan TimeLimit { get; init; } = DefaultTimeLimit;
}
