-- Prints a line of JSON for each chunk that has uncompressed rows, in the order of time. A chunk of another server's
-- tiered storage is a foreign table. Variables of psql: schema; table; first and last, the times of which a chunk must
-- have some; before, the latest end of a chunk; recompresses, whether a chunk with compressed rows counts.
SELECT extnamespace::regnamespace AS extension FROM pg_extension WHERE extname = 'timescaledb' \gset
WITH sizes AS MATERIALIZED (SELECT * FROM :extension.chunk_compression_stats(format('%I.%I', :'schema', :'table')))
SELECT json_build_object('Oid', chunk.oid::bigint, 'Name', chunk_name, 'Bytes', pg_table_size(chunk.oid),
    'Compressed', coalesce(after_compression_total_bytes, 0))
FROM timescaledb_information.chunks LEFT JOIN sizes USING (chunk_schema, chunk_name)
    JOIN pg_namespace ON nspname = chunk_schema
    JOIN pg_class chunk ON relnamespace = pg_namespace.oid AND relname = chunk_name AND relkind = 'r'
WHERE hypertable_schema = :'schema' AND hypertable_name = :'table' AND CASE
    WHEN range_end_integer > :first AND range_start_integer <= :last AND range_end_integer <= :before
        AND (:recompresses OR NOT is_compressed) THEN pg_relation_size(chunk.oid) > 0 END
ORDER BY range_start_integer;
