-- Prints values of one table of a copy from just before a commit: those of some items, those of the chunks that are
-- about to be dropped, or else the rows that this transaction deleted. The first line is the table's compression ratio.
-- Variables of psql: schema, Zabbix's schema; table; xid; items, an array or empty; files, an array of file numbers,
-- or empty for all; is_drop, whether these files are about to be dropped.
WITH RECURSIVE root AS (
    SELECT oid FROM pg_class WHERE relnamespace = quote_ident(:'schema')::regnamespace AND relname = :'table'
), parts (oid) AS (
    TABLE root UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = parts.oid
)
SELECT :'items' = '' AND NOT :is_drop AS is_deletion, coalesce((TABLE root), 0) AS root, ARRAY(TABLE parts) AS parts,
    EXISTS (SELECT FROM pg_extension WHERE extname = 'timescaledb') AS has_timescaledb, '{}' AS chunks, ARRAY(
    SELECT DISTINCT attrelid FROM pg_attribute JOIN pg_type t ON t.oid = atttypid JOIN pg_class c ON c.oid = attrelid
    WHERE typname = 'compressed_data' AND relkind = 'r' AND relname !~ '^_compressed_hypertable_') AS compressed \gset
@ratios@
SELECT coalesce(:'ratios'::jsonb->>:'root', '1');

-- The chunk of each table of compressed rows. Up to 2.28 that table is a chunk too; later only the settings name it.
\if :has_timescaledb
SELECT to_regclass('_timescaledb_catalog.compression_settings') IS NOT NULL AS has_settings \gset
WITH chunks AS (
    SELECT id, (columns->>'compressed_chunk_id')::int AS compressed_id, pg_class.oid
    FROM _timescaledb_catalog.chunk, to_jsonb(chunk) columns JOIN pg_namespace ON nspname = columns->>'schema_name'
        JOIN pg_class ON relnamespace = pg_namespace.oid AND relname = columns->>'table_name'
)
SELECT coalesce(jsonb_object_agg(compressed.oid, chunks.oid), '{}') AS chunks
FROM chunks JOIN chunks compressed ON compressed.id = chunks.compressed_id \gset
\if :has_settings
SELECT :'chunks'::jsonb || coalesce(jsonb_object_agg(c.oid, relid::oid), '{}') AS chunks
FROM _timescaledb_catalog.compression_settings one
    JOIN pg_class c ON c.oid::regclass::text = to_jsonb(one)->>'compress_relid' \gset
\endif
\endif

-- A deletion in a compressed chunk removes whole batches of one item. All values of these items in that chunk are read,
-- or in the whole table if the chunk is not known.
SELECT coalesce(
    string_agg(format('SELECT %s, itemid FROM ONLY %s WHERE xmax = %L', part, attrelid::regclass, :'xid'), ' UNION '),
    format('SELECT %s, unnest(%L::bigint[])', :root, nullif(:'items', ''))) AS batches
FROM pg_attribute, CAST(coalesce(:'chunks'::jsonb->>attrelid::text, :'root') AS oid) part
WHERE :'is_deletion' AND attrelid = ANY (:'compressed'::oid[]) AND attname = 'itemid' AND part = ANY (:'parts'::oid[])
    AND atttypid = 'bigint'::regtype AND has_table_privilege(attrelid, 'SELECT') \gset
SELECT coalesce(jsonb_object_agg(part, items), '{}') AS whole
FROM (SELECT part, array_agg(DISTINCT itemid)::text FROM (:batches) batches (part, itemid) GROUP BY 1) one (part, items)
\gset

-- Without these settings, or with another edition up to 2.26, a query returns no row of a compressed chunk, and no
-- error. The second setting replaces the first in 2.25.
SELECT format('SET %s = on', name) FROM pg_settings
WHERE name IN ('timescaledb.enable_transparent_decompression', 'timescaledb.enable_columnarscan') \gexec
SELECT 'DO $$BEGIN RAISE ''the edition or the settings of TimescaleDB here cannot read compressed chunks''; END$$'
WHERE (:'whole' <> '{}' OR :is_drop) AND :'compressed' <> '{}'
    AND (current_setting('timescaledb.license', true) IS DISTINCT FROM 'timescale'
        OR current_setting('timescaledb.restoring', true) = 'on') \gexec
SELECT format('DO $$BEGIN RAISE ''a chunk got a new file just before transaction %s: undo it alone''; END$$', :xid)
WHERE :is_drop AND NOT :'files'::oid[] <@ ARRAY(SELECT relfilenode FROM pg_class) \gexec

-- A query for xmax fails at a compressed chunk, unless it names the chunk with ONLY. In this order of the rows, a slice
-- has few items and few chunks, and one chunk after the other becomes complete.
SET work_mem = '64MB';
SELECT format('COPY (SELECT * FROM (%s) found ORDER BY clock / 86400, itemid, clock) TO STDOUT', query)
FROM pg_class, LATERAL (
    SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum)
    FROM pg_attribute WHERE attrelid = :root AND attnum > 0 AND NOT attisdropped) listed (columns), LATERAL (
    SELECT concat_ws(' UNION ALL ',
        CASE WHEN :'whole'::jsonb ? oid::text THEN format('SELECT %s FROM %s WHERE itemid = ANY (%L::bigint[])',
            columns, oid::regclass, :'whole'::jsonb->>oid::text) END,
        CASE WHEN relkind = 'r' AND (:'is_deletion' AND :'files' = '{}' OR relfilenode = ANY (:'files'::oid[]))
            THEN format(
                CASE WHEN :'is_deletion'
                    THEN 'SELECT %s FROM ONLY %s WHERE xmax = %L AND itemid <> ALL (%L::bigint[] || %L::bigint[])'
                    ELSE 'SELECT %s FROM %s' END,
                columns, oid::regclass, :'xid',
                coalesce(:'whole'::jsonb->>oid::text, '{}'), :'whole'::jsonb->>:'root') END)) built (query)
WHERE oid = ANY (:'parts'::oid[]) AND query <> ''
ORDER BY coalesce(substring(pg_get_expr(relpartbound, oid), 'FROM \(''?(-?\d+)'), (
    SELECT min(substring(pg_get_constraintdef(oid), 'clock >= ''?(-?\d+)'))
    FROM pg_constraint WHERE conrelid = pg_class.oid AND contype = 'c'))::bigint NULLS FIRST \gexec
