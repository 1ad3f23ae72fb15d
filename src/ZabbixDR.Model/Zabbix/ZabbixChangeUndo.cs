namespace ZabbixDR;

/// <summary>The result of undoing a change of Zabbix's configuration.</summary>
public sealed record ZabbixChangeUndo
{
    /// <summary>The transaction that was undone.</summary>
    public required uint Transaction { get; init; }

    /// <summary>What was done, such as "enable 3 hosts: web01, web02, web03"; empty if it was already undone.</summary>
    public required IReadOnlyList<string> Actions { get => field.Listed(); init; }

    /// <summary>The technical names of the hosts and templates whose configuration was written.</summary>
    public IReadOnlyList<string> Hosts { get => field.Listed(); init; } = [];

    /// <summary>The number of deleted rows that are back.</summary>
    public required long Restored { get; init; }

    /// <summary>The number of changed rows that have their old values again.</summary>
    public required long Reverted { get; init; }

    /// <summary>The number of rows that the change had inserted, and that were removed.</summary>
    public required long Removed { get; init; }

    /// <summary>
    /// The number of values and trends that the items had before the transaction; 0 if left out. For a deletion of
    /// values it counts the deleted ones, and in a compressed chunk all values of their items. After an error, it
    /// counts only those that were compared before it.
    /// </summary>
    public required long Values { get; init; }

    /// <summary>How many of them were missing from production and have been restored.</summary>
    public long ValuesAdded { get; init; }

    /// <summary>The new technical names of the hosts that -RenameNewHost has renamed.</summary>
    public IReadOnlyList<string> Renamed { get => field.Listed(); init; } = [];

    /// <summary>False if the change was already undone.</summary>
    public bool IsChanged => Restored + Reverted + Removed + ValuesAdded > 0;

    /// <summary>The backup set that the copy was restored from.</summary>
    public required string Set { get; init; }

    /// <summary>The node of the primary.</summary>
    public required string Node { get; init; }

    /// <summary>The node on which the copy was made.</summary>
    public required string CopyNode { get; init; }

    /// <summary>The duration of the whole command, excluding the confirmation prompt.</summary>
    public required TimeSpan Elapsed { get; init; }
}
