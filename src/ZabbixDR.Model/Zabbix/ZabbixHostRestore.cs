namespace ZabbixDR;

/// <summary>The result of bringing deleted Zabbix hosts back.</summary>
public sealed record ZabbixHostRestore
{
    /// <summary>The technical names of the hosts and templates that are back.</summary>
    public required IReadOnlyList<string> Hosts { get => field.Listed(); init; }

    /// <summary>The technical names of the other hosts and templates that are linked to a template again.</summary>
    public IReadOnlyList<string> Relinked { get => field.Listed(); init; } = [];

    /// <summary>The number of configuration rows that were put back or linked again: hosts, items and others.</summary>
    public required long Rows { get; init; }

    /// <summary>The number of values and trends that the items had before the transaction; 0 if left out.</summary>
    public required long Values { get; init; }

    /// <summary>How many of them were missing from production and have been restored.</summary>
    public long ValuesAdded { get; init; }

    /// <summary>The new technical names of the hosts that -RenameNewHost has renamed.</summary>
    public IReadOnlyList<string> Renamed { get => field.Listed(); init; } = [];

    /// <summary>The transaction that had deleted the hosts, or unlinked the template.</summary>
    public required uint Transaction { get; init; }

    /// <summary>The backup set that the copy was restored from.</summary>
    public required string Set { get; init; }

    /// <summary>The node of the primary.</summary>
    public required string Node { get; init; }

    /// <summary>The node on which the copy was made.</summary>
    public required string CopyNode { get; init; }

    /// <summary>The duration, including the search for the transaction and making the copy.</summary>
    public required TimeSpan Elapsed { get; init; }
}
