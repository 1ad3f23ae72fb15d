namespace ZabbixDR;

/// <summary>The result of undoing a change of Zabbix's configuration.</summary>
public sealed record ZabbixChangeUndo
{
    /// <summary>The transaction that was undone.</summary>
    public required uint Transaction { get; init; }

    /// <summary>What was done, such as "enable 3 hosts: web01, web02, web03"; empty if it was undone already.</summary>
    public required IReadOnlyList<string> Actions { get => field.Listed(); init; }

    /// <summary>The number of deleted rows that are back.</summary>
    public required long Restored { get; init; }

    /// <summary>The number of changed rows that have their old values again.</summary>
    public required long Reverted { get; init; }

    /// <summary>The number of rows that the change had inserted, and that were removed.</summary>
    public required long Removed { get; init; }

    /// <summary>The number of values and trends that the copy had of the restored items.</summary>
    public required long Values { get; init; }

    /// <summary>False if the change was undone already.</summary>
    public bool IsChanged => Restored + Reverted + Removed > 0;

    /// <summary>The backup set that the copies were restored from.</summary>
    public required string Set { get; init; }

    /// <summary>The node of the primary.</summary>
    public required string Node { get; init; }

    /// <summary>The node on which the copies were made.</summary>
    public required string CopyNode { get; init; }

    /// <summary>The duration, with the copies.</summary>
    public required TimeSpan Elapsed { get; init; }
}
