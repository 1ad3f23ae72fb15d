namespace ZabbixDR;

/// <summary>The history and trends that were copied from kept data into the database in use.</summary>
[TypeData(nameof(Path), nameof(Values), nameof(Trends), nameof(UnpairedCount), SerializationDepth = 2)]
public sealed record ZabbixHistoryRestore
{
    /// <summary>The node of the kept data and of the primary.</summary>
    public required string Node { get; init; }

    /// <summary>The kept data directory.</summary>
    public required string Path { get; init; }

    /// <summary>The time from which values were compared, in UTC.</summary>
    public required DateTimeOffset After { get; init; }

    /// <summary>The number of items that were paired.</summary>
    public required long Items { get; init; }

    /// <summary>The number of values that were added. Those of an earlier, interrupted attempt do not count.</summary>
    public required long Values { get; init; }

    /// <summary>The number of trends that were added or corrected.</summary>
    public required long Trends { get; init; }

    /// <summary>
    /// The items whose values from after the recovery's target were not copied. The result of a recovery run has the
    /// first 1,000.
    /// </summary>
    public required IReadOnlyList<ZabbixUnpairedItem> Unpaired { get => field.Listed(); init; }

    /// <summary>The number of all such items.</summary>
    public required int UnpairedCount { get; init; }

    /// <summary>The node whose Zabbix server was restarted; null if none was.</summary>
    public string? Restarted { get; init; }

    /// <summary>The time that it took.</summary>
    public required TimeSpan Elapsed { get; init; }
}
