-- Sets psql's variables hypertables and compressed_tables to arrays of OIDs, from TimescaleDB's catalog. Compressed
-- rows are in tables that do not inherit from their hypertable: the chunks of a second hypertable, or from 2.29 on a
-- table that only the chunk's compression settings name. Each has columns of TimescaleDB's own type.
SELECT '{}' AS hypertables, '{}' AS compressed_tables,
    EXISTS (SELECT FROM pg_extension WHERE extname = 'timescaledb') AS has_timescaledb \gset
\if :has_timescaledb
SELECT coalesce(array_agg(relation::oid), '{}') AS hypertables,
    coalesce(array_agg(relation::oid) FILTER (WHERE to_jsonb(one)->>'compression_state' = '2'), '{}') || ARRAY(
        SELECT DISTINCT attrelid FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid AND relkind = 'r'
        WHERE atttypid = to_regtype('_timescaledb_internal.compressed_data')) AS compressed_tables,
    to_regclass('_timescaledb_catalog.compression_settings') IS NOT NULL AS has_compression_settings
FROM _timescaledb_catalog.hypertable one, to_regclass(format('%I.%I', schema_name, table_name)) relation \gset
\if :has_compression_settings
SELECT :'compressed_tables'::oid[] || array_remove(array_agg(to_regclass(to_jsonb(one)->>'compress_relid')::oid), NULL)
    AS compressed_tables
FROM _timescaledb_catalog.compression_settings one \gset
\endif
\endif
