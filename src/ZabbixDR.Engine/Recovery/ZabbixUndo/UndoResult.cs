namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>What finish-restore.sql prints for one transaction of Zabbix.</summary>
internal sealed record UndoResult
{
    /// <summary>The number of the transaction that has written the rows back.</summary>
    public uint UndoneBy { get; init; }

    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>The hosts and templates that the written rows belong to.</summary>
    public IReadOnlyList<string> Owners { get; init; } = [];

    /// <summary>The ids of the hosts that are back, or that have another proxy.</summary>
    public IReadOnlyList<long> Moved { get; init; } = [];

    public IReadOnlyList<ZabbixUndoPreview> Preview { get; init; } = [];

    public IReadOnlyList<string> Relinked { get; init; } = [];

    /// <summary>The new names of the hosts that have made way, by their ids.</summary>
    public Dictionary<long, string> Renamed { get; init; } = [];

    /// <summary>The ids of the discovered objects that are back, by their kind: host, item, trigger or graph.</summary>
    public Dictionary<string, long[]> Discovered { get; init; } = [];

    /// <summary>The items that may have lost values since the transaction.</summary>
    public IReadOnlyList<long> Items { get; init; } = [];

    /// <summary>All rows that were written, also the reverted and the removed ones.</summary>
    public long Rows { get; init; }

    public long Reverted { get; init; }

    public long Removed { get; init; }

    /// <summary>Whether the copy has shown that the transaction changed no configuration.</summary>
    public bool IsWithoutConfiguration { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    public UndoResult With(string warning) => this with { Warnings = [.. Warnings, warning] };
}
