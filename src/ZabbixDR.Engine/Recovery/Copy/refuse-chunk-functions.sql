-- Ends the script if a superuser who inserts into some tables would run something for their owner: the owner of a
-- hypertable can name the functions that place a row and that size a new chunk.
-- Variable of psql: tables, their names as JSON.
SELECT EXISTS (SELECT FROM pg_extension WHERE extname = 'timescaledb') AS has_timescaledb \gset
\if :has_timescaledb
    SELECT format('DO %L', format('BEGIN RAISE EXCEPTION ''%%'', %L; END', format(
        'function %s of hypertable %s would run with the rights of a superuser', name, table_name)))
    FROM _timescaledb_catalog.hypertable JOIN _timescaledb_catalog.dimension ON hypertable_id = hypertable.id,
        LATERAL (VALUES
            (partitioning_func_schema, partitioning_func), (chunk_sizing_func_schema, chunk_sizing_func_name)
        ) named (space, name)
    WHERE space !~ '^_timescaledb_(functions|internal)$' AND to_regclass(format('%I.%I', schema_name, table_name))
        IN (SELECT to_regclass(given) FROM json_array_elements_text(:'tables') given) \gexec
\endif
