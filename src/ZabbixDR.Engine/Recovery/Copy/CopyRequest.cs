namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>From where, to where and how a copy of the database is restored beside the service.</summary>
public record CopyRequest
{
    /// <summary>The default of <see cref="TimeLimit"/>.</summary>
    public static readonly TimeSpan DefaultTimeLimit = TimeSpan.FromHours(24);

    /// <summary>The recovery target; null for a random time.</summary>
    public RecoveryTarget? Target { get; init; }

    /// <summary>
    /// The label of the backup set; null for the last set that reaches the target, or for a random one.
    /// </summary>
    public string? Set { get; init; }

    /// <summary>The repository's number; null for any.</summary>
    public int? Repository { get; init; }

    /// <summary>The timeline to follow; null for the cluster's current one.</summary>
    public int? Timeline { get; init; }

    /// <summary>
    /// The node that has the copy; null for the first suitable one. Nodes of role scratch are tried first, the
    /// primary last.
    /// </summary>
    public string? Node { get; init; }

    /// <summary>A site whose nodes are not used, as if it was lost; null for none.</summary>
    public string? WithoutSite { get; init; }

    /// <summary>The parent of the copy's own directory; null for the parent of the data directory.</summary>
    public string? Directory { get; init; }

    /// <summary>The number of parallel processes of the restore and of pg_amcheck.</summary>
    public int Processes { get; init; } = 1;

    /// <summary>Whether the tables that nobody reads are restored too. A drill always restores them.</summary>
    public bool IsFull { get; init; }

    /// <summary>
    /// The maximum duration, counted from the start of the restore. The copy is then stopped and removed, and a kept
    /// instance too.
    /// </summary>
    public TimeSpan TimeLimit { get; init; } = DefaultTimeLimit;
}
