-- Adds the next slice of the values that production lacks, in a transaction of its own, and prints the result as JSON.
-- TimescaleDB needs the same lock to make a chunk, so Zabbix may wait for it. A slice that met a lock stays for the
-- next call. The placeholders: table; same, which compares the keys of two rows; action, an INSERT or a mere SELECT.
-- Variable of psql: size, in rows.
WITH next AS MATERIALIZED (
    SELECT ctid, clock FROM came WHERE (clock / 86400, itemid, clock) >= (:position) AND NOT EXISTS (TABLE slice)
    ORDER BY clock / 86400, itemid, clock LIMIT :size
), taken AS (
    DELETE FROM came
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM next WHERE clock / 86400 < (SELECT min(clock) / 86400 + 10 FROM next)))
    RETURNING *
)
INSERT INTO slice TABLE taken;

-- With the items and times as constants, TimescaleDB opens only their part of a compressed chunk.
SELECT count(*) AS rows, -1 AS added, json_build_array(format('%I.@table@', :'schema')) AS tables,
    coalesce(array_to_string(max(ARRAY[clock / 86400, itemid, clock]), ', '), :'position') AS position, format(
    '@action@ FROM slice came WHERE NOT EXISTS (SELECT FROM %1$I.@table@ there '
    || 'WHERE @same@ AND there.itemid = ANY (%2$L::bigint[]) AND there.clock BETWEEN %3$s AND %4$s)',
    :'schema', array_agg(DISTINCT itemid), min(clock), max(clock)) AS merge
FROM slice \gset
SELECT CASE WHEN :rows = 0 THEN FALSE
    ELSE pg_temp.attempt(format('LOCK TABLE %I.@table@ IN SHARE UPDATE EXCLUSIVE MODE', :'schema')) >= 0 END
    AS is_locked \gset
\if :is_locked
@refuse-functions@
@refuse-chunk-functions@
SELECT clock_timestamp() AS began \gset
SELECT pg_temp.attempt(:'merge') AS added \gset
\else
SELECT clock_timestamp() AS began \gset
\endif
SELECT extract(epoch FROM clock_timestamp() - :'began') AS seconds \gset
COMMIT AND CHAIN;
SELECT 'TRUNCATE slice' WHERE :added >= 0 \gexec
SELECT jsonb_build_object('Rows', :rows, 'Added', :added, 'Seconds', :seconds, 'Holders', (
    SELECT string_agg(DISTINCT format(
        'process %s (%s)', pid, concat_ws(', ', usename, coalesce(nullif(application_name, ''), backend_type))), ', ')
    FROM pg_locks JOIN pg_stat_activity USING (pid) LEFT JOIN pg_inherits ON inhrelid = relation
    WHERE :added < 0 AND granted AND mode !~ '^(AccessShare|Row)' AND datname = current_database()
        AND format('%I.@table@', :'schema')::regclass IN (relation, inhparent)));
COMMIT AND CHAIN;
