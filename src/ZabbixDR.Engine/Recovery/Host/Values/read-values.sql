-- Prints values of one table of a copy from just before a commit: those of some items, or else the rows that this
-- transaction deleted. A query for xmax fails at a compressed chunk, unless it names the chunk with ONLY.
-- Variables of psql: schema, Zabbix's schema; table; items, an array, or empty for the deleted rows; xid.

-- Up to 2.26, such a server returns no row of a compressed chunk, and no error.
SELECT 'DO $$BEGIN RAISE ''the edition or the settings of TimescaleDB here cannot read compressed chunks''; END$$'
WHERE :'items' <> '' AND EXISTS (
        SELECT FROM pg_attribute JOIN pg_type t ON t.oid = atttypid JOIN pg_class c ON c.oid = attrelid
        WHERE typname = 'compressed_data' AND relname !~ '^_compressed_hypertable_')
    AND (current_setting('timescaledb.license', true) IS DISTINCT FROM 'timescale'
        OR current_setting('timescaledb.restoring', true) = 'on'
        OR current_setting('timescaledb.enable_transparent_decompression', true) = 'off') \gexec
WITH RECURSIVE root AS (
    SELECT oid FROM pg_class WHERE relnamespace = quote_ident(:'schema')::regnamespace AND relname = :'table'
), parts (oid) AS (
    TABLE root UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = parts.oid
)
SELECT format('COPY (SELECT * FROM %s WHERE itemid = ANY (%L::bigint[])) TO STDOUT', oid::regclass, :'items')
FROM root WHERE :'items' <> ''
UNION ALL SELECT format('COPY (SELECT %s FROM ONLY %s WHERE xmax = %L) TO STDOUT', (
        SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum)
        FROM pg_attribute JOIN root ON attrelid = root.oid WHERE attnum > 0 AND NOT attisdropped),
    oid::regclass, :'xid')
FROM parts JOIN pg_class USING (oid) WHERE :'items' = '' AND relkind = 'r' \gexec
