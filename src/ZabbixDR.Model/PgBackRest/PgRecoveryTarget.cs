namespace ZabbixDR;

/// <summary>Whether the database can be restored to a target.</summary>
[TypeData(SerializationDepth = 3)]
public sealed record PgRecoveryTarget
{
    /// <summary>The requested target.</summary>
    public required RecoveryTarget Target { get; init; }

    /// <summary>The requested time, in UTC; null for another kind of target.</summary>
    public DateTimeOffset? Time => Target.AsTime;

    /// <summary>The requested LSN; null for another kind of target.</summary>
    public PgLsn? Lsn => Target.AsLsn;

    /// <summary>True if the target can be reached; false if not, or if it is not certain.</summary>
    public required bool IsReachable { get; init; }

    /// <summary>Why it can or cannot be reached.</summary>
    public required string Reason { get; init; }

    /// <summary>
    /// The backup set to restore: the last one that was complete by then. Null if the target cannot be reached.
    /// </summary>
    public string? Set { get; init; }

    /// <summary>The number of the repository with this set; null if the target cannot be reached.</summary>
    public int? Repository { get; init; }

    /// <summary>The timeline to follow; null if the target cannot be reached.</summary>
    public int? Timeline { get; init; }

    /// <summary>What to do instead; null if the target can be reached.</summary>
    public string? Remediation { get; init; }
}
