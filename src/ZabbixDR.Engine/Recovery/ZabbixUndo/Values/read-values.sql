-- Prints values of one table of a copy from just before a commit: those of some items, those of the chunks that are
-- about to be dropped, or else the rows that this transaction deleted. The first line is the table's compression ratio.
-- Variables of psql: schema, Zabbix's schema; table; xid; items, an array or empty; files, an array of file numbers,
-- or empty for all; is_drop, whether these files are about to be dropped.
SELECT root, format('oid = %s', root) AS wanted FROM coalesce((
    SELECT oid FROM pg_class WHERE relnamespace = quote_ident(:'schema')::regnamespace AND relname = :'table'), 0) root
\gset
@parts@
SELECT :'items' = '' AND NOT :is_drop AS is_deletion,
    EXISTS (SELECT FROM pg_extension WHERE extname = 'timescaledb') AS has_timescaledb, ARRAY(
    SELECT DISTINCT attrelid FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
    WHERE typname = 'compressed_data' AND attrelid = ANY (:'parts'::oid[])) AS compressed \gset
@ratios@
SELECT coalesce(:'ratios'::jsonb->>:'root', '1');

-- A deletion in a compressed chunk removes whole batches of one item. All values of these items in that chunk are read,
-- or in the whole table if the chunk is not known. If files are named, the copy may lack those of other chunks.
SELECT coalesce(string_agg(format('SELECT %s, itemid FROM ONLY %s WHERE xmax = %L',
        coalesce(parent, :root), attrelid::regclass, :'xid'), ' UNION '),
    format('SELECT %s, unnest(%L::bigint[])', :root, nullif(:'items', ''))) AS batches
FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid AND relkind = 'r' AND relname !~ '^_compressed_hypertable_'
    LEFT JOIN (:part_links) links (parent, child) ON child = attrelid AND parent <> ALL (:'compressed'::oid[])
WHERE :'is_deletion' AND attrelid = ANY (:'compressed'::oid[]) AND attname = 'itemid' AND atttypid = 'bigint'::regtype
    AND (:'files' = '{}' OR relfilenode = ANY (:'files'::oid[])) AND has_table_privilege(attrelid, 'SELECT') \gset
SELECT coalesce(jsonb_object_agg(part, items), '{}') AS whole
FROM (SELECT part, array_agg(DISTINCT itemid)::text FROM (:batches) batches (part, itemid) GROUP BY 1) one (part, items)
\gset

-- Up to 2.26, such a server returns no row of a compressed chunk, and no error.
SELECT 'DO $$BEGIN RAISE ''the edition or the settings of TimescaleDB here cannot read compressed chunks''; END$$'
WHERE (:'whole' <> '{}' OR :is_drop)
    AND EXISTS (SELECT FROM pg_class WHERE oid = ANY (:'compressed'::oid[]) AND relname !~ '^_compressed_hypertable_')
    AND (current_setting('timescaledb.license', true) IS DISTINCT FROM 'timescale'
        OR current_setting('timescaledb.restoring', true) = 'on') \gexec
SELECT format('DO $$BEGIN RAISE ''a chunk got a new file just before transaction %s: undo it alone''; END$$', :xid)
WHERE :is_drop AND NOT :'files'::oid[] <@ ARRAY(SELECT relfilenode FROM pg_class) \gexec

-- A query for xmax fails at a compressed chunk, unless it names the chunk with ONLY. In this order of the rows, a slice
-- has few items and few chunks, and one chunk after the other becomes complete.
-- The planner copies and examines a list of items for each partition or chunk, so a long one is joined instead.
SET work_mem = '64MB';
SELECT format('COPY (SELECT * FROM (%s) found ORDER BY clock / 86400, itemid, clock) TO STDOUT', query)
FROM pg_class, LATERAL (
    SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum)
    FROM pg_attribute WHERE attrelid = :root AND attnum > 0 AND NOT attisdropped) listed (columns), LATERAL (
    SELECT concat_ws(' UNION ALL ',
        CASE WHEN :'whole'::jsonb ? oid::text THEN format(
            CASE WHEN cardinality((:'whole'::jsonb->>oid::text)::bigint[]) > 200
                THEN 'SELECT %s FROM %s WHERE itemid IN (SELECT unnest(%L::bigint[]))'
                ELSE 'SELECT %s FROM %s WHERE itemid = ANY (%L::bigint[])' END,
            columns, oid::regclass, :'whole'::jsonb->>oid::text) END,
        CASE WHEN relkind = 'r' AND (:'is_deletion' AND :'files' = '{}' OR relfilenode = ANY (:'files'::oid[]))
            THEN format(
                CASE WHEN :'is_deletion'
                    THEN 'SELECT %s FROM ONLY %s WHERE xmax = %L AND itemid <> ALL (%L::bigint[] || %L::bigint[])'
                    ELSE 'SELECT %s FROM %s' END,
                columns, oid::regclass, :'xid',
                coalesce(:'whole'::jsonb->>oid::text, '{}'), :'whole'::jsonb->>:'root') END)) built (query)
WHERE oid = ANY (:'parts'::oid[]) AND oid <> ALL (:'compressed'::oid[]) AND query <> ''
ORDER BY coalesce(substring(pg_get_expr(relpartbound, oid), 'FROM \(''?(-?\d+)'), (
    SELECT min(substring(pg_get_constraintdef(oid), 'clock >= ''?(-?\d+)'))
    FROM pg_constraint WHERE conrelid = pg_class.oid AND contype = 'c'))::bigint NULLS FIRST \gexec
