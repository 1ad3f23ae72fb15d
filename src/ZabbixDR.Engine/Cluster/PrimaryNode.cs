namespace ZabbixDR.Engine.Cluster;

/// <summary>The node whose PostgreSQL accepts writes, as last read.</summary>
/// <param name="Timeline">Its current timeline.</param>
/// <param name="Lsn">Its write position when it was asked.</param>
/// <param name="SystemIdentifier">The database's system identifier.</param>
public sealed record PrimaryNode(INode Node, int Timeline, PgLsn Lsn, string SystemIdentifier)
{
    /// <summary>
    /// Why other servers could not be asked whether they accept writes too; empty where all others accept none.
    /// </summary>
    public IReadOnlyList<DrException> Unknown { get; init; } = [];

    internal (INode Node, int Timeline, string Database) Identity => (Node, Timeline, SystemIdentifier);
}
