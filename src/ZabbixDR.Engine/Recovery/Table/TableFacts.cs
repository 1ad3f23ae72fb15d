namespace ZabbixDR.Engine.Recovery.Table;

/// <summary>What the catalog says about a table. All names are quoted for SQL.</summary>
/// <param name="Problem">Why it cannot be restored alone; null if it can.</param>
/// <param name="Functions">What a superuser would run for its owner.</param>
/// <param name="Bytes">Its size with its indexes, not compressed.</param>
/// <param name="Partners">The tables that foreign keys connect it with, and the one that it is a partition of.</param>
/// <param name="Conversion">The call that makes it a hypertable again; null if it is none.</param>
/// <param name="HasPolicies">Whether TimescaleDB has compressed it, or has jobs for it.</param>
internal sealed record TableFacts(
    string? Problem,
    IReadOnlyList<string> Functions,
    long Bytes,
    IReadOnlyList<string> Partners,
    string? Conversion,
    bool HasPolicies)
{
    /// <summary>The tablespaces of its parts and indexes, not quoted. Empty text is the database's default.</summary>
    public IReadOnlyList<string> Tablespaces { get; init; } = [];
}

/// <summary>A table of the copy that is ready to be copied. All names are quoted for SQL.</summary>
/// <param name="Tables">The table and its partitions.</param>
/// <param name="Filled">Those that have rows themselves.</param>
/// <param name="Query">The query for the rows of a hypertable, also compressed ones; null for other tables.</param>
/// <param name="Reader">The role that runs this query, not quoted.</param>
/// <param name="IsConnected">Whether it has foreign keys or a parent.</param>
/// <param name="Within">Statements for the end of the transaction that restores it.</param>
/// <param name="Afterwards">Statements for after it.</param>
internal sealed record PreparedTable(
    IReadOnlyList<string> Tables,
    IReadOnlyList<string> Filled,
    string? Query,
    string? Reader,
    bool IsConnected,
    IReadOnlyList<string> Within,
    IReadOnlyList<string> Afterwards);
