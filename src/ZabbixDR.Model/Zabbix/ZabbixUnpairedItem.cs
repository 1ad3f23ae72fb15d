namespace ZabbixDR;

/// <summary>An item whose values in the kept data were not copied into the database in use.</summary>
[TypeData(nameof(Host), nameof(Key), nameof(Reason), nameof(Rows), SerializationDepth = 2)]
public sealed record ZabbixUnpairedItem
{
    /// <summary>The technical name of its host.</summary>
    public required string Host { get; init; }

    /// <summary>Its key.</summary>
    public required string Key { get; init; }

    /// <summary>Its id in the kept data.</summary>
    public required long ItemId { get; init; }

    /// <summary>Why it has no matching item.</summary>
    public required ZabbixUnpairedReason Reason { get; init; }

    /// <summary>The number of its values and trends from after the recovery's target.</summary>
    public required long Rows { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{Host}:{Key} ({Reason})";
}
