-- Sets psql's variable parts to the OIDs of some tables and of all that hold their rows: partitions, chunks, and tables
-- with compressed rows. It reads only catalogs, and needs no privilege on the tables or their schemas.
-- It also sets part_links, a query for each parent with its child. Variable of psql: wanted, a condition on pg_class.
--
-- Only TimescaleDB's catalog links a chunk to its compressed rows: the chunk's own row up to 2.28, and its compression
-- settings from 2.19 on.
SELECT concat_ws(' UNION ALL ', 'SELECT inhparent, inhrelid FROM pg_inherits',
    min($$SELECT relid::oid, compress_relid::oid FROM _timescaledb_catalog.compression_settings
        WHERE compress_relid IS NOT NULL$$) FILTER (WHERE attname = 'compress_relid'),
    min($$(WITH named AS (
            SELECT id, compressed_chunk_id, pg_class.oid FROM _timescaledb_catalog.chunk
                JOIN pg_namespace ON nspname = schema_name
                JOIN pg_class ON (relnamespace, relname) = (pg_namespace.oid, table_name))
        SELECT plain.oid, compressed.oid
        FROM named plain JOIN named compressed ON compressed.id = plain.compressed_chunk_id)$$)
        FILTER (WHERE attname = 'compressed_chunk_id')) AS part_links
FROM pg_attribute JOIN pg_extension ON extname = 'timescaledb'
WHERE attrelid IN (to_regclass('_timescaledb_catalog.chunk'), to_regclass('_timescaledb_catalog.compression_settings'))
\gset

-- Compressed rows without a link may belong to any table, so they always count.
WITH RECURSIVE links (parent, child) AS (
    :part_links
), family (oid) AS (
    SELECT oid FROM pg_class WHERE relkind IN ('r', 'p') AND (:wanted)
    UNION SELECT child FROM family JOIN links ON parent = family.oid
), unlinked (oid) AS (
    SELECT attrelid FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid WHERE typname = 'compressed_data'
    EXCEPT SELECT child FROM links
)
SELECT ARRAY(TABLE family UNION TABLE unlinked) AS parts \gset
