namespace ZabbixDR;

/// <summary>What a transaction did to a relation as a whole, apart from its rows.</summary>
public enum PgRelationFate
{
    /// <summary>Nothing. Only rows were inserted, updated or deleted.</summary>
    Kept,

    /// <summary>The relation was emptied: it got a new, empty file.</summary>
    Truncated,

    /// <summary>
    /// The relation got a new file with its rows, as with VACUUM FULL, CLUSTER, REINDEX and some forms of ALTER TABLE.
    /// </summary>
    Rewritten,

    /// <summary>The relation was dropped.</summary>
    Dropped,

    /// <summary>
    /// The relation was dropped or rewritten. WAL does not show which, and the catalogue no longer has it.
    /// </summary>
    DroppedOrRewritten,
}
