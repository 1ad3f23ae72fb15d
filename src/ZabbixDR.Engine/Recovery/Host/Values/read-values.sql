-- Prints values of one table of a copy from just before a commit: those of some items, those of the chunks that are
-- about to be dropped, or else the rows that this transaction deleted.
-- Variables of psql: schema, Zabbix's schema; table; xid; items, an array or empty; files, an array of file numbers,
-- or empty for all; is_drop, whether these files are about to be dropped.
SELECT :'items' = '' AND NOT :is_drop AS is_deletion, ARRAY(
    SELECT DISTINCT attrelid FROM pg_attribute JOIN pg_type t ON t.oid = atttypid JOIN pg_class c ON c.oid = attrelid
    WHERE typname = 'compressed_data' AND relkind = 'r' AND relname !~ '^_compressed_hypertable_') AS compressed \gset

-- A deletion in a compressed chunk removes whole batches of one item. All values of these items are read.
SELECT coalesce(string_agg(format('SELECT itemid FROM ONLY %s WHERE xmax = %L', attrelid::regclass, :'xid'), ' UNION '),
    format('SELECT unnest(%L::bigint[])', nullif(:'items', ''))) AS batches
FROM pg_attribute WHERE :'is_deletion' AND attrelid = ANY (:'compressed'::oid[]) AND attname = 'itemid'
    AND atttypid = 'bigint'::regtype AND has_table_privilege(attrelid, 'SELECT') \gset
SELECT ARRAY(SELECT DISTINCT * FROM (:batches) batches) AS whole \gset

-- Up to 2.26, such a server returns no row of a compressed chunk, and no error.
SELECT 'DO $$BEGIN RAISE ''the edition or the settings of TimescaleDB here cannot read compressed chunks''; END$$'
WHERE (:'whole' <> '{}' OR :is_drop) AND :'compressed' <> '{}'
    AND (current_setting('timescaledb.license', true) IS DISTINCT FROM 'timescale'
        OR current_setting('timescaledb.restoring', true) = 'on'
        OR current_setting('timescaledb.enable_transparent_decompression', true) = 'off') \gexec
SELECT format('DO $$BEGIN RAISE ''a chunk got a new file just before transaction %s: undo it alone''; END$$', :xid)
WHERE :is_drop AND NOT :'files'::oid[] <@ ARRAY(SELECT relfilenode FROM pg_class) \gexec

-- A query for xmax fails at a compressed chunk, unless it names the chunk with ONLY.
WITH RECURSIVE root AS (
    SELECT oid FROM pg_class WHERE relnamespace = quote_ident(:'schema')::regnamespace AND relname = :'table'
), parts (oid) AS (
    TABLE root UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = parts.oid
)
SELECT format('COPY (SELECT * FROM %s WHERE itemid = ANY (%L::bigint[])) TO STDOUT', oid::regclass, :'whole')
FROM root WHERE :'whole' <> '{}'
UNION ALL SELECT format(
    CASE WHEN :'is_deletion'
        THEN 'COPY (SELECT %s FROM ONLY %s WHERE xmax = %L AND itemid <> ALL (%L::bigint[])) TO STDOUT'
        ELSE 'COPY (SELECT %s FROM %s) TO STDOUT' END, (
        SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum)
        FROM pg_attribute JOIN root ON attrelid = root.oid WHERE attnum > 0 AND NOT attisdropped),
    oid::regclass, :'xid', :'whole')
FROM parts JOIN pg_class USING (oid)
WHERE relkind = 'r' AND (:'is_deletion' AND :'files' = '{}' OR relfilenode = ANY (:'files'::oid[])) \gexec
