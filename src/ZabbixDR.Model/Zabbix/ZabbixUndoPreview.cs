namespace ZabbixDR;

/// <summary>One thing that an undo would write, or that blocks it. Secrets are masked.</summary>
public sealed record ZabbixUndoPreview
{
    /// <summary>The transaction that would be undone.</summary>
    public uint Transaction { get; init; }

    /// <summary>What the undo would do.</summary>
    public ZabbixUndoAction Action { get; init; }

    /// <summary>The technical name of the host or template that the object belongs to; null for none.</summary>
    public string? Host { get; init; }

    /// <summary>The kind and the name of the object, such as "trigger High load".</summary>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Naming", "CA1720", Justification = "It is Zabbix's term.")]
    public required string Object { get; init; }

    /// <summary>The changed field. For an object that comes back or is removed, its main field.</summary>
    public string? Field { get; init; }

    /// <summary>The current value, as it is stored; null for a deleted object.</summary>
    public string? Present { get; init; }

    /// <summary>The value that would come back, as it is stored; null for an object that would be removed.</summary>
    public string? Restored { get; init; }

    /// <summary>
    /// The current value as Zabbix's frontend shows it: an expression with its items, a name for an id, and a word for
    /// a code. It is "none" for an empty reference.
    /// </summary>
    public string? PresentText { get; init; }

    /// <summary>The value that would come back, in the same form.</summary>
    public string? RestoredText { get; init; }

    /// <summary>Why the undo would be refused; null if this row does not block it.</summary>
    public string? Conflict { get; init; }
}
