-- Lists the tables of Zabbix's history and trends as JSON, on one line. It reads only the catalog, so a superuser may
-- run it. Zabbix's upgrade to primary keys leaves a table with the suffix _old, which it no longer uses.
-- Variables of psql: schema, Zabbix's schema; those of list-hypertables.sql and find-compression-ratios.sql.

-- A policy with compress_created_before leaves a chunk that was just made again alone. Zabbix gives TimescaleDB the
-- Unix time as the present. That function is the owner's, so it is not called. Before 2.14, compress_chunk leaves a
-- chunk alone that has compressed rows.
SELECT '{}' AS policies, current_setting('timescaledb.license', true) IS NOT DISTINCT FROM 'timescale'
    AND to_regclass('timescaledb_information.jobs') IS NOT NULL AS may_compress \gset
\if :may_compress
SELECT coalesce(jsonb_object_agg(hypertable_name, jsonb_build_object(
    'Before', extract(epoch FROM now())::bigint - (config->>'compress_after')::bigint, 'Interval', integer_interval,
    'Recompresses', coalesce((config->>'recompress')::bool, TRUE) AND EXISTS (
        SELECT FROM pg_extension WHERE extname = 'timescaledb' AND extversion !~ '^2[.](\d|1[0-3])[.]'))), '{}')
    AS policies
FROM timescaledb_information.jobs JOIN timescaledb_information.dimensions USING (hypertable_schema, hypertable_name)
WHERE hypertable_schema = :'schema' AND proc_name = 'policy_compression' AND scheduled
    AND config->>'compress_after' ~ '^\d+$' AND dimension_number = 1 AND column_name = 'clock' \gset
\endif
WITH tables AS (
    SELECT own.oid, relname, jsonb_agg(attname ORDER BY attnum) AS columns,
        CASE relkind WHEN 'p' THEN pg_get_partkeydef(own.oid) = 'RANGE (clock)' ELSE FALSE END AS is_partitioned,
        own.oid = ANY (:'hypertables'::oid[]) AS is_hypertable
    FROM pg_class own JOIN pg_attribute ON attrelid = own.oid AND attnum > 0 AND NOT attisdropped
    WHERE relnamespace = quote_ident(:'schema')::regnamespace AND relkind IN ('r', 'p')
        AND relname ~ '^(history|trends)(_[a-z]+)?$' AND relname !~ '_old$'
        AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = own.oid)
    GROUP BY own.oid, relname, relkind HAVING count(*) FILTER (WHERE attname IN ('itemid', 'clock')) = 2
), periods (oid, first, next) AS (
    -- MINVALUE, MAXVALUE and DEFAULT have no number.
    SELECT tables.oid, substring(bound, 'FROM \(''?(-?\d+)'), substring(bound, 'TO \(''?(-?\d+)')
    FROM tables JOIN pg_inherits ON inhparent = tables.oid JOIN pg_class part ON part.oid = inhrelid,
        pg_get_expr(relpartbound, part.oid) bound
    WHERE is_partitioned

    -- A chunk has its period as a check constraint, also if it is compressed.
    UNION ALL SELECT tables.oid, substring(bound, 'clock >= ''?(-?\d+)'), substring(bound, 'clock < ''?(-?\d+)')
    FROM tables JOIN pg_inherits ON inhparent = tables.oid
        JOIN pg_constraint ON conrelid = inhrelid AND contype = 'c' AND conislocal,
        pg_get_constraintdef(pg_constraint.oid) bound
    WHERE is_hypertable AND bound ~ 'clock (>=|<) '
)
SELECT coalesce(jsonb_agg(jsonb_build_object(
    'Name', relname, 'Columns', columns, 'IsHypertable', is_hypertable,
    'Compression', :'policies'::jsonb->relname
        || jsonb_build_object('Ratio', coalesce(:'ratios'::jsonb->tables.oid::text, '1')),
    'Periods', CASE WHEN is_partitioned OR is_hypertable THEN (
        SELECT coalesce(jsonb_agg(DISTINCT jsonb_build_object('From', first::bigint, 'To', next::bigint)), '[]')
        FROM periods WHERE periods.oid = tables.oid) END) ORDER BY relname), '[]')
FROM tables;
