-- Sets psql's variable ratios to a JSON object: for the OID of each hypertable with compressed chunks, the share of
-- their former size that they have. A chunk with few rows grows, which says nothing about a full one.
-- Variable of psql: has_timescaledb.
SELECT '{}' AS ratios \gset
\if :has_timescaledb
SELECT coalesce(jsonb_object_agg(oid, least(after / nullif(before, 0), 1)), '{}') AS ratios FROM (
    SELECT pg_class.oid, sum(compressed_heap_size + compressed_toast_size + compressed_index_size) AS after,
        sum(uncompressed_heap_size + uncompressed_toast_size + uncompressed_index_size) AS before
    FROM _timescaledb_catalog.compression_chunk_size JOIN _timescaledb_catalog.chunk ON chunk.id = chunk_id
        JOIN _timescaledb_catalog.hypertable ON hypertable.id = hypertable_id
        JOIN pg_namespace ON nspname = hypertable.schema_name
        JOIN pg_class ON relnamespace = pg_namespace.oid AND relname = hypertable.table_name
    GROUP BY 1) sizes \gset
\endif
