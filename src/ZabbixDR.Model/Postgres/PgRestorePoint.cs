namespace ZabbixDR;

/// <summary>A named point in the archived WAL, to which the database can be recovered.</summary>
[TypeData(nameof(Name), nameof(Time), nameof(Lsn), nameof(Node), SerializationDepth = 3)]
public sealed record PgRestorePoint
{
    /// <summary>Its name, for -TargetName.</summary>
    public required string Name { get; init; }

    /// <summary>The position at which its WAL record ends.</summary>
    public required PgLsn Lsn { get; init; }

    /// <summary>When it was made, by the primary's clock, in UTC.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The primary that made it.</summary>
    public required string Node { get; init; }
}
