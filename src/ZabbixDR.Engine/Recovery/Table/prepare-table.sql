-- Prepares a table of the copy for pg_dump. It prints as JSON what to copy, what to run in production at the end of the
-- same transaction (Within), and what to run after it (Afterwards).
-- Variables of psql: table, its quoted name with its schema; name, its name in production without the schema;
-- is_hypertable.

-- A prepared transaction holds its locks for ever. At that time it was not committed.
SELECT format('ROLLBACK PREPARED %L', gid) FROM pg_prepared_xacts WHERE database = current_database() \gexec
SELECT oid AS root, relname AS old, relnamespace AS schema, relowner AS owner
FROM pg_class WHERE oid = to_regclass(:'table') \gset
CREATE TEMP TABLE family AS SELECT :root::oid AS oid UNION SELECT relid FROM pg_partition_tree(:root);
CREATE TEMP TABLE sequences AS
SELECT objid AS oid FROM pg_depend JOIN pg_class sequence ON sequence.oid = objid AND relkind = 'S'
WHERE classid = 'pg_class'::regclass AND refclassid = 'pg_class'::regclass AND refobjid IN (TABLE family)
    AND refobjsubid > 0 AND deptype IN ('a', 'i');

-- The rows of a hypertable are read with a query, which only its owner may run. These triggers are TimescaleDB's own.
SELECT format('ALTER ROLE %I LOGIN', rolname) FROM pg_roles WHERE oid = :owner AND :'is_hypertable' \gexec
SELECT format('DROP TRIGGER %I ON %s', tgname, tgrelid::regclass)
FROM pg_trigger WHERE tgrelid = :root AND tgname IN ('ts_insert_blocker', 'ts_cagg_invalidation_trigger') \gexec

-- The new name is free in production, but may not have been at the target.
SELECT format('ALTER TABLE %s RENAME TO %I', oid::regclass, 'zabbixdr_' || oid)
FROM pg_class WHERE relnamespace = :schema AND relname = :'name' AND oid <> :root \gexec

-- Under another name, its partitions, indexes and sequences need other names too.
SELECT format('ALTER %s %s RENAME TO %I', kind, oid::regclass,
    -- PostgreSQL cuts a longer name, and two could become the same.
    CASE WHEN octet_length(next) <= 63 THEN next ELSE (
        SELECT left(next, max(letters)) || '_' || oid FROM generate_series(1, 50) letters
        WHERE octet_length(left(next, letters)) <= 50) END)
FROM (
    SELECT 'TABLE', oid FROM family UNION ALL SELECT 'SEQUENCE', oid FROM sequences
    UNION ALL SELECT 'INDEX', indexrelid FROM pg_index WHERE indrelid IN (TABLE family)
) object (kind, oid) JOIN pg_class USING (oid), LATERAL (SELECT CASE
    WHEN starts_with(relname, :'old') THEN :'name' || substr(relname, length(:'old') + 1)
    ELSE :'name' || '_' || relname
END) named (next)
WHERE :'name' <> :'old' \gexec

-- Under another name, the table is only for reading. A trigger would tell Zabbix of changes to the real one, and a
-- foreign key would keep rows from being deleted elsewhere.
SELECT format('DROP TRIGGER %I ON %s', tgname, tgrelid::regclass)
FROM pg_trigger WHERE tgrelid IN (TABLE family) AND NOT tgisinternal AND tgparentid = 0 AND :'name' <> :'old' \gexec

-- The foreign keys of other tables to this one went with it.
CREATE TEMP TABLE keys AS
SELECT conname, convalidated, relkind = 'p' OR :'is_hypertable' AS is_late, conrelid::regclass AS relation,
    format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname, pg_get_constraintdef(key.oid))
        AS addition
FROM pg_constraint key JOIN pg_class own ON own.oid = conrelid
WHERE contype = 'f' AND conparentid = 0 AND :'name' = :'old'
    AND (conrelid IN (TABLE family) OR confrelid IN (TABLE family));

-- NOT VALID does not look at the rows, which would hold up writes to both tables. A partitioned table cannot have it,
-- and a hypertable gets its keys when it is one again.
-- A key that cannot be added must not cost the table.
WITH within (statement) AS (
    SELECT format('SELECT setval(%L, %s)', oid::regclass, pg_sequence_last_value(oid))
    FROM sequences WHERE pg_sequence_last_value(oid) IS NOT NULL
    UNION ALL SELECT format('DO %L', format(
        'BEGIN %s; EXCEPTION WHEN OTHERS THEN RAISE WARNING ''%%'', %L || SQLERRM; END',
        addition || CASE WHEN convalidated THEN ' NOT VALID' ELSE '' END,
        format('The foreign key %s of %s was not restored: ', conname, relation)))
    FROM keys WHERE NOT is_late
), afterwards (statement) AS (
    SELECT format('DO %L', format(
        'BEGIN %s; EXCEPTION WHEN OTHERS THEN RAISE WARNING ''%%'', %L || SQLERRM; END',
        format('ALTER TABLE %s ATTACH PARTITION %s %s',
            inhparent::regclass, inhrelid::regclass, pg_get_expr(relpartbound, oid)),
        format('It was a partition of %s, and is a table of its own now: ', inhparent::regclass)))
    FROM pg_inherits JOIN pg_class ON oid = inhrelid
    WHERE inhrelid = :root AND relispartition AND :'name' = :'old'
    UNION ALL SELECT addition FROM keys WHERE is_late
)
SELECT json_build_object(
    'Tables', (SELECT json_agg(oid::regclass::text) FROM family),
    'Filled', (SELECT json_agg(oid::regclass::text) FROM family JOIN pg_class USING (oid) WHERE relkind = 'r'),
    'Reader', (SELECT rolname FROM pg_roles WHERE oid = :owner AND :'is_hypertable'),
    'Query', (
        SELECT format('(SELECT %s FROM %s)', string_agg(quote_ident(attname), ', ' ORDER BY attnum), :root::regclass)
        FROM pg_attribute WHERE attrelid = :root AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
        HAVING :'is_hypertable'),
    'IsConnected', EXISTS (TABLE keys) OR EXISTS (TABLE afterwards),
    'Within', (SELECT coalesce(json_agg(statement), '[]') FROM within),
    'Afterwards', (SELECT coalesce(json_agg(statement), '[]') FROM afterwards));

-- pg_dump must not bring these too.
SELECT format('ALTER TABLE %s DETACH PARTITION %s', inhparent::regclass, inhrelid::regclass)
FROM pg_inherits JOIN pg_class ON oid = inhrelid WHERE inhrelid = :root AND relispartition \gexec
SELECT format('ALTER TABLE %s NO INHERIT %s', inhrelid::regclass, inhparent::regclass)
FROM pg_inherits WHERE inhrelid = :root AND :'name' <> :'old' \gexec
SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname)
FROM pg_constraint WHERE contype = 'f' AND conparentid = 0 AND conrelid IN (TABLE family) \gexec
