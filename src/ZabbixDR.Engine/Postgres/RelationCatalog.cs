using System.Data.Common;

namespace ZabbixDR.Engine.Postgres;

/// <summary>Lists the relations of a database, each with the table that it is a part of.</summary>
internal static class RelationCatalog
{
    private const string Hypertables = "_timescaledb_catalog.hypertable";
    private const string Chunks = "_timescaledb_catalog.chunk";
    private const string CompressionSettings = "_timescaledb_catalog.compression_settings";

    // In pg_class, zero means the default tablespace of the database.
    private const string Query =
        """
        SELECT relation.oid::bigint, coalesce(nullif(reltablespace, 0), dattablespace)::bigint,
               coalesce(pg_relation_filenode(relation.oid), 0)::bigint, relkind::text, nspname::text, relname::text,
               coalesce(inhparent, 0)::bigint, relkind = 'p' OR relkind = 'r' AND relhassubclass,
               (SELECT count(*) FROM pg_index WHERE indrelid = relation.oid AND relkind = 'p')::int,
               relation.oid IN (
                   SELECT attrelid FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid
                   WHERE typname = 'compressed_data'),
               relnamespace::bigint
        FROM pg_class relation JOIN pg_namespace space ON space.oid = relnamespace
            JOIN pg_database ON datname = current_database()
            LEFT JOIN pg_inherits ON inhrelid = relation.oid AND inhseqno = 1 AND relkind IN ('r', 'p')
        WHERE pg_relation_filenode(relation.oid) IS NOT NULL OR relkind = 'p'
        """;

    /// <summary>Reads them.</summary>
    /// <exception cref="DrException">Those of <see cref="PostgresClient"/>.</exception>
    public static async Task<IReadOnlyList<PgRelation>> ReadAsync(
        PostgresClient client, INode node, string database, CancellationToken cancellation)
    {
        var session = await client.OpenAsync(node, database, cancellation).ConfigureAwait(false);
        await using (session.ConfigureAwait(false))
        {
            var relations = await session
                .QueryAsync($"Listing the relations of database {database}", Query, Relation, cancellation)
                .ConfigureAwait(false);
            if (!relations.Any(relation => relation.FullName == Hypertables))
            {
                return relations;
            }

            var hypertables = await PairsAsync(Hypertables, "compressed_hypertable_id").ConfigureAwait(false);

            // Versions before 2.19 lack the table or its second column. The row of a chunk has the link there.
            var chunks = await DrException.UnlessAbsentAsync(() => session.CopyAsync(
                CompressionSettings,
                "relid, compress_relid",
                row => new Chunk((uint)row.Read<int>(), (uint?)row.Read<int?>()),
                cancellation)).ConfigureAwait(false);
            var pairs = chunks is null ? await PairsAsync(Chunks, "compressed_chunk_id").ConfigureAwait(false) : [];
            return WithCompressed(relations, hypertables, pairs, chunks ?? []);
        }

        async Task<IReadOnlyList<Paired>> PairsAsync(string table, string partner) =>
            await DrException.UnlessAbsentAsync(() => session.CopyAsync(
                table,
                $"id, schema_name, table_name, {partner}",
                row => new Paired(row.Read<int>(), $"{row.Read<string>()}.{row.Read<string>()}", row.Read<int?>()),
                cancellation)).ConfigureAwait(false) ?? [];
    }

    /// <summary>
    /// Gives the tables with compressed rows their parent. TimescaleDB keeps these rows in the chunks of a second
    /// hypertable, which do not inherit from it from 2.14 on. From 2.29 on, it keeps them in a table that only the
    /// chunk's compression settings name.
    /// </summary>
    internal static IReadOnlyList<PgRelation> WithCompressed(
        IReadOnlyList<PgRelation> relations, IReadOnlyList<Paired> hypertables, IReadOnlyList<Paired> pairs,
        IReadOnlyList<Chunk> chunks)
    {
        var oids = relations.DistinctBy(relation => relation.FullName)
            .ToDictionary(one => one.FullName, one => one.Oid);
        var owners = new[] { hypertables, pairs }
            .SelectMany(all => all.Join(all, one => one.Id, one => one.CompressedId, (rows, of) => (rows, of)))
            .DistinctBy(pair => pair.rows.Name).ToDictionary(pair => pair.rows.Name, pair => pair.of.Name);
        var chunkOf = chunks.ToLookup(chunk => chunk.Compressed, chunk => chunk.Oid);
        var names = hypertables.Select(one => one.Name).ToHashSet();
        return
        [
            .. from relation in relations
               select relation with { Parent = ParentOf(relation), IsHypertable = names.Contains(relation.FullName) },
        ];

        uint ParentOf(PgRelation relation) => relation switch
        {
            { Parent: not 0 } => relation.Parent,
            _ when owners.TryGetValue(relation.FullName, out var owner) => oids.GetValueOrDefault(owner),
            _ => chunkOf[relation.Oid].FirstOrDefault(),
        };
    }

    private static PgRelation Relation(DbDataReader row) => new(
        (uint)row.GetInt64(0),
        (uint)row.GetInt64(1),
        (uint)row.GetInt64(2),
        row.SafeString(3)[0],
        row.SafeString(4).Replace('\n', '?'),
        row.SafeString(5).Replace('\n', '?'))
    {
        Parent = (uint)row.GetInt64(6),
        IsParent = row.GetBoolean(7),
        PartitionedIndexes = row.GetInt32(8),
        IsCompressed = row.GetBoolean(9),
        SchemaOid = (uint)row.GetInt64(10),
    };

    /// <summary>A hypertable or a chunk, and the id of the one that has its compressed rows.</summary>
    internal sealed record Paired(int? Id, string Name, int? CompressedId);

    /// <summary>A chunk, and the OID of the table that has its compressed rows.</summary>
    internal sealed record Chunk(uint Oid, uint? Compressed);
}
