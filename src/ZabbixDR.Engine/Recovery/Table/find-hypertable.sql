-- Sets psql's variables to what TimescaleDB's catalog says about a table.
-- Variable of psql: root, the table's OID.
SELECT false AS is_hypertable, '' AS hypertable_problem, '' AS conversion, '{}' AS partitioning, 0 AS compressed_bytes,
    false AS has_policies, EXISTS (SELECT FROM pg_extension WHERE extname = 'timescaledb') AS has_timescaledb \gset
\if :has_timescaledb
SELECT count(*) > 0 AS is_hypertable, coalesce(min(id), 0) AS hypertable FROM _timescaledb_catalog.hypertable
WHERE format('%I.%I', schema_name, table_name) = :root::regclass::text \gset
\endif

\if :is_hypertable
WITH dimensions AS (
    SELECT *, rank() OVER (ORDER BY id) AS number, (
        SELECT min(oid) FROM pg_proc
        WHERE proname = partitioning_func AND pronamespace = to_regnamespace(quote_ident(partitioning_func_schema))
    ) AS function
    FROM _timescaledb_catalog.dimension WHERE hypertable_id = :hypertable
), compressed AS (
    -- Which of these columns exist depends on the version. 1 is CHUNK_STATUS_COMPRESSED (src/chunk.h).
    SELECT id FROM _timescaledb_catalog.chunk, to_jsonb(chunk) columns
    WHERE hypertable_id = :hypertable
        AND (columns->>'compressed_chunk_id' IS NOT NULL OR (columns->>'status')::int & 1 = 1)
)
SELECT CASE
        WHEN bool_or(number > 2 OR (number = 1) = (interval_length IS NULL))
            THEN 'it is a hypertable with other dimensions than one of time and one of space'

        -- A query would return no row of these chunks, and no error. In 2.25, enable_columnarscan replaces
        -- enable_transparent_decompression. Before, it hides nothing. From 2.28 on, enable_optimizations hides nothing.
        WHEN EXISTS (TABLE compressed) AND (
            current_setting('timescaledb.license', true) IS DISTINCT FROM 'timescale'
            OR current_setting('timescaledb.restoring', true) = 'on'
            OR 'off' = (
                SELECT setting FROM pg_settings
                WHERE name IN ('timescaledb.enable_transparent_decompression', 'timescaledb.enable_columnarscan')
                ORDER BY name DESC LIMIT 1)
            OR current_setting('timescaledb.enable_optimizations', true) = 'off' AND EXISTS (
                SELECT FROM pg_extension WHERE extname = 'timescaledb'
                    AND string_to_array(substring(extversion FROM '^\d+\.\d+'), '.')::int[] < '{2,28}'))
            THEN 'it has compressed chunks, which the edition or the settings of TimescaleDB on this node cannot read'
        ELSE '' END AS hypertable_problem,

    -- Each value has its type. Otherwise the owner could choose the types, with another function of this name.
    format('%s.create_hypertable(%L::regclass, %s, migrate_data => true, create_default_indexes => false)',
        (SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'timescaledb'), :root::regclass,
        string_agg(concat(
            CASE number
                WHEN 1 THEN format('%L::name, chunk_time_interval => %s::bigint', column_name, interval_length)
                ELSE format('partitioning_column => %L::name, number_partitions => %s', column_name, num_slices) END,
            CASE WHEN function IS NOT NULL THEN format(', %spartitioning_func => %L::regprocedure::regproc',
                CASE number WHEN 1 THEN 'time_' END, function::regprocedure) END), ', ' ORDER BY number)) AS conversion,
    coalesce(array_agg(pg_describe_object('pg_proc'::regclass, function, 0)) FILTER (WHERE function IS NOT NULL), '{}')
        AS partitioning,
    (SELECT coalesce(sum(uncompressed_heap_size + uncompressed_toast_size + uncompressed_index_size), 0)
        FROM _timescaledb_catalog.compression_chunk_size JOIN compressed ON id = chunk_id) AS compressed_bytes,
    EXISTS (TABLE compressed) OR EXISTS (
        SELECT FROM timescaledb_information.jobs
        WHERE (quote_ident(hypertable_schema) || '.' || quote_ident(hypertable_name)) = :root::regclass::text)
        AS has_policies
FROM dimensions \gset
\endif
