-- Adds the values of a slice that production lacks, in a transaction of its own, and prints the result as JSON.
-- TimescaleDB needs the same lock to make a chunk, so Zabbix may wait for it. A slice that met a lock adds -1 values.
-- The placeholders: table; same, which compares the keys of two rows; action, an INSERT or a mere SELECT; rows.
-- Variables of psql: items; first and next, the period of the rows; writes, whether the action is the INSERT;
-- is_hypertable.

-- With the items and times as constants, TimescaleDB opens only their part of a compressed chunk.
\set name @table@
SELECT quoted, json_build_array(quoted) AS tables, FALSE AS is_free, -1 AS added, clock_timestamp() AS began, format(
    'SELECT FROM %s there WHERE there.itemid = ANY (%L::bigint[]) AND there.clock BETWEEN %s AND %s',
    quoted, :'items', :first, :next - 1) AS there
FROM format('%I.@table@', :'schema') quoted \gset

-- This also locks each partition and chunk, against all that would hold up the COPY.
SELECT pg_temp.attempt(format('LOCK TABLE %s IN SHARE UPDATE EXCLUSIVE MODE', :'quoted')) >= 0 AS is_locked \gset
\if :is_locked
@refuse-functions@
@refuse-chunk-functions@
SELECT clock_timestamp() AS began, pg_temp.attempt(:'there' || ' LIMIT 1') = 0 AS is_free \gset
\endif

-- Where no value can be there already, the rows go straight into their table.
SELECT :'is_free' AND NOT (:is_hypertable AND @copy-crashes@) AS is_free \gset
SELECT CASE WHEN :'is_free' AND :writes THEN :'quoted' ELSE 'pg_temp.slice' END AS target \gset
COPY :target FROM STDIN;
@rows@\.
\if :is_free
\set added :ROW_COUNT
\elif :is_locked
SELECT pg_temp.attempt(format('@action@ FROM pg_temp.slice came WHERE NOT EXISTS (%2$s AND @same@)',
    :'quoted', :'there')) AS added \gset
\endif
SELECT extract(epoch FROM clock_timestamp() - :'began') AS seconds, :writes AND :added > 0 AS has_written \gset
\if :has_written
@invalidate-aggregates@
\endif
COMMIT AND CHAIN;
SELECT 'TRUNCATE pg_temp.slice' WHERE :'target' = 'pg_temp.slice' \gexec
SELECT jsonb_build_object('Added', :added, 'Seconds', :seconds, 'Holders', (
    SELECT string_agg(DISTINCT format(
        'process %s (%s)', pid, concat_ws(', ', usename, coalesce(nullif(application_name, ''), backend_type))), ', ')
    FROM pg_locks JOIN pg_stat_activity USING (pid) LEFT JOIN pg_inherits ON inhrelid = relation
    WHERE :added < 0 AND granted AND mode !~ '^(AccessShare|Row)' AND datname = current_database()
        AND :'quoted'::regclass IN (relation, inhparent)));
COMMIT AND CHAIN;
