namespace ZabbixDR.Engine.Postgres;

/// <summary>A relation that has a file or partitions, as the catalog of its database describes it.</summary>
/// <param name="Oid">Its object identifier, which never changes.</param>
/// <param name="Tablespace">The tablespace of its file.</param>
/// <param name="FileNode">The number of its file, which changes when the relation is rewritten.</param>
/// <param name="Kind">
/// Its kind (pg_class.relkind): r a table, p a partitioned table, m a materialized view, t a TOAST table, i an index,
/// S a sequence.
/// </param>
internal sealed record PgRelation(uint Oid, uint Tablespace, uint FileNode, char Kind, string Schema, string Name)
{
    public uint SchemaOid { get; init; }

    /// <summary>The table that it is a partition, a chunk or a child of; 0 for none.</summary>
    public uint Parent { get; init; }

    /// <summary>Whether it is a table that has partitions, chunks or children, or had them.</summary>
    public bool IsParent { get; init; }

    /// <summary>The number of its partitioned indexes. Each adds a row to pg_inherits for each partition.</summary>
    public int PartitionedIndexes { get; init; }

    public bool IsHypertable { get; init; }

    /// <summary>Whether it holds compressed rows of TimescaleDB: it has columns of that extension's type.</summary>
    public bool IsCompressed { get; init; }

    /// <summary>Whether it belongs to PostgreSQL itself.</summary>
    public bool IsCatalog => Schema is "pg_catalog" or "information_schema";

    /// <summary>Whether it holds user data in rows. A TOAST table only holds parts of rows.</summary>
    public bool HasRows => Kind is 'r' or 'm' && !IsCatalog;

    /// <summary>Its name with its schema.</summary>
    public string FullName => $"{Schema}.{Name}";
}
