-- Begins a transaction in which a superuser may use some of Zabbix's tables: their owner has put nothing there that
-- would run, and cannot do so until it ends. Zabbix goes on writing to them.
-- Variables of psql: guarded, their names with commas between; isolation.
SELECT json_agg(format('%I.%I', :'schema', name)) AS tables,
    string_agg(format('%I.%I', :'schema', name), ', ') AS locked
FROM unnest(string_to_array(:'guarded', ',')) name \gset
BEGIN ISOLATION LEVEL :isolation;
\set isolation 'READ COMMITTED'
LOCK TABLE :locked IN SHARE UPDATE EXCLUSIVE MODE;
@refuse-functions@

-- The owner of a hypertable can also name functions that place a row and that size a new chunk.
\if :has_timescaledb
    SELECT format('CALL pg_temp.fail(%L)', format(
        'function %s of hypertable %s would run with the rights of a superuser', name, table_name))
    FROM _timescaledb_catalog.hypertable JOIN _timescaledb_catalog.dimension ON hypertable_id = hypertable.id,
        LATERAL (VALUES
            (partitioning_func_schema, partitioning_func), (chunk_sizing_func_schema, chunk_sizing_func_name)
        ) named (space, name)
    WHERE schema_name = :'schema' AND table_name = ANY (string_to_array(:'guarded', ','))
        AND space !~ '^_timescaledb_(functions|internal)$' \gexec
\endif
