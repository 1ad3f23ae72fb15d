-- Carries history and trends from the kept data into this database, the primary's. "sh ask-kept" runs question.sql in
-- the kept data. psql has no loops: a query writes a line for each turn into turns.sql.
-- Variables of psql: schema, Zabbix's schema; settings, HistoryScript's JSON; was_unfinished; unfinished, the file of
-- an attempt that has not ended; reached, the time in it from which that attempt carried values, or empty.
-- Lines of output: progress|FRACTION|TEXT, unmatched|PATTERN, partition|NAME, restart, unpaired|JSON, result|JSON,
-- and space|JSON, which waits for an answer.

-- This is a superuser's session. No trigger runs in it, and see begin-guarded.sql.
SET session_replication_role = replica;
SET lock_timeout = '1min';
SET jit = off;
SET lc_messages = 'C';
\i use-compression.sql
\set SHOW_CONTEXT never
\set isolation 'READ COMMITTED'
SELECT count(set_config(name, value, FALSE)) FROM pg_settings JOIN (VALUES
    ('client_connection_check_interval', '1s'), ('timescaledb.max_tuples_decompressed_per_dml_transaction', '0')
) wanted (name, value) USING (name) \gset
CREATE PROCEDURE pg_temp.fail(reason text) LANGUAGE plpgsql AS $$ BEGIN RAISE EXCEPTION '%', reason; END $$;
SELECT $$CALL pg_temp.fail('another command carries history into this database')$$
WHERE NOT pg_try_advisory_lock(hashtextextended('zabbixdr history', 0)) \gexec

SELECT greatest(least("After", nullif(:'reached', '')::int), "Earliest") AS after, "Earliest" AS earliest,
    "Target" AS target, "MayRestart" AS may_restart, "RowBytes" AS row_bytes
FROM json_to_record(:'settings')
    AS settings ("After" int, "Earliest" int, "Target" int, "MayRestart" bool, "RowBytes" int) \gset

-- A table from before Zabbix 3.2 may have a dropped column before itemid.
CREATE TEMP TABLE value_tables AS
SELECT "Name" AS name, "IsTrend" AS is_trend, "IsHypertable" AS is_hypertable, "Periods" AS periods, (
    SELECT string_agg(format('%I::%s', attname, format_type(atttypid, -1)), ', ' ORDER BY attnum)
    FROM pg_attribute WHERE attrelid = format('%I.%I', :'schema', "Name")::regclass
        AND attnum > 0 AND attname <> 'itemid' AND NOT attisdropped AND attgenerated = '') AS after_itemid
FROM json_to_recordset(:'settings'::json->'Tables')
    AS tables ("Name" text, "IsTrend" bool, "IsHypertable" bool, "Periods" jsonb);
CREATE TEMP TABLE written (is_trend bool, rows bigint);
CREATE TEMP TABLE missed (old bigint, rows bigint);

-- 1. Pair the items.
SELECT 'progress||Pairing the items';
\i read-kept-schema.sql
\i pair-items.sql

-- 2. Find what is missing, six hours at a time. The last period has no end: a host's clock may be ahead.
CREATE TEMP TABLE periods AS
SELECT name, is_trend, CASE WHEN is_trend THEN first ELSE greatest(first, :after) END AS first,
    coalesce(lead(first) OVER (PARTITION BY name ORDER BY first), 2147483647) AS next
FROM value_tables, generate_series(
    :after / 3600 * 3600, greatest(:after, :kept_end), 3600 * greatest(6, (:kept_end - :after) / 3600 / 200)) first;
CREATE TEMP TABLE pieces (
    name text, hour int, is_free bool, old bigint, new bigint, first int, last int, rows bigint, bytes bigint);
CREATE TEMP TABLE log_ends (name text, new bigint, last int);
SELECT format('\set name %s \set first %s \set next %s \i compare-history.sql', name, first, next)
FROM periods WHERE NOT is_trend ORDER BY first, name \g turns.sql
\i turns.sql
\i compare-backlog.sql
SELECT :after \g :unfinished
SELECT coalesce(sum(bytes), 0) AS rest, 0 AS allowed, now() AS checked FROM pieces \gset
SELECT :rest > 0 AS is_missing \gset
\if :is_missing
    SELECT 'space|' || json_build_object('Rest', :rest, 'Days', jsonb_agg(days))
    FROM (SELECT name AS table, hour / 86400 AS day, sum(bytes) AS bytes FROM pieces GROUP BY 1, 2) days;
    \set allowed `sh await-answer`
\endif
\i add-partitions.sql

-- 3. Carry it, in slices of one transaction each.
CREATE TEMP TABLE slices AS
SELECT row_number() OVER (ORDER BY hour, name, is_free, part) AS number, name, hour, is_free, sum(rows) AS rows,
    sum(bytes) AS bytes, array_agg(old) AS olds, array_agg(new) AS news,
    array_agg(first) AS firsts, array_agg(last) AS lasts
FROM (
    SELECT *, div(sum(rows + 10) OVER (PARTITION BY hour, name, is_free ORDER BY new, first), 250000) AS part
    FROM pieces ORDER BY hour, name, is_free, new, first) numbered
GROUP BY hour, name, is_free, part;
DROP TABLE pieces;
CREATE INDEX ON slices (number);
SELECT format('\set slice %s \set done %s \i carry-slice.sql',
    number, round((sum(rows) OVER (ORDER BY number) - rows) / sum(rows) OVER (), 4))
FROM slices ORDER BY number \g turns.sql
\i turns.sql
\set hour NULL
\i carry-log-positions.sql
SELECT format('\set name %s \set first %s \set next %s \i carry-trends.sql', name, first, next)
FROM periods WHERE is_trend ORDER BY first, name \g turns.sql
\i turns.sql

-- 4. Have Zabbix restarted, and count in the trends what it has not counted.
SELECT :was_unfinished OR EXISTS (SELECT FROM written WHERE rows > 0) AS has_written \gset
\set is_known true
\if :has_written
    \i complete-trends.sql
\endif
\if :is_known
    SELECT \g finished
\endif

SELECT 'unpaired|' || json_build_object('Host', host, 'Key', key_, 'ItemId', old, 'Reason', reason, 'Rows', sum(rows))
FROM missed JOIN pairs USING (old) GROUP BY old, host, key_, reason ORDER BY host, key_;
SELECT 'result|' || json_build_object(
    'After', to_timestamp(:after),
    'Items', (SELECT count(new) FROM pairs),
    'Values', coalesce(sum(rows) FILTER (WHERE NOT is_trend), 0),
    'Trends', coalesce(sum(rows) FILTER (WHERE is_trend), 0),
    'NeedsRestart', NOT :'is_known'::bool)
FROM written;
