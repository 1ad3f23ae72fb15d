namespace ZabbixDR;

/// <summary>What an undo would do with an object or a field.</summary>
public enum ZabbixUndoAction
{
    /// <summary>A deleted object comes back.</summary>
    Restore,

    /// <summary>A field gets its old value.</summary>
    Revert,

    /// <summary>What the change has added is removed.</summary>
    Remove,

    /// <summary>A later change conflicts with the undo.</summary>
    Conflict,
}
