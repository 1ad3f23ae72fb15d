using ZabbixDR.Engine.Recovery.Copy;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>How transactions of Zabbix are undone.</summary>
/// <param name="Copy">Where and how the copy is made.</param>
public sealed record UndoOptions(CopyRequest Copy)
{
    /// <summary>Whether a later change of the same field is overwritten.</summary>
    public bool Overwrites { get; init; }

    /// <summary>Whether the undo is rolled back, and only shown.</summary>
    public bool IsPreview { get; init; }

    /// <summary>Whether a new host gives up the technical name of one that comes back.</summary>
    public bool RenamesNewHost { get; init; }

    /// <summary>Whether the command ends when the configuration is back.</summary>
    public bool SkipsValues { get; init; }

    /// <summary>Whether the configuration is left as it is.</summary>
    public bool IsValuesOnly { get; init; }

    /// <summary>The items whose values come back; none for those that the transactions have affected.</summary>
    public IReadOnlyList<long> Items { get; init; } = [];

    /// <exception cref="DrException"><c>ValueOptionsConflict</c>.</exception>
    internal void RequireValid()
    {
        if (SkipsValues && (IsValuesOnly || Items.Count > 0))
        {
            throw HostErrors.ValueOptionsConflict(IsValuesOnly ? "-ValuesOnly" : "-ItemId");
        }
    }
}
