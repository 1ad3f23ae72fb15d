-- Lists what the server would run for some tables with the rights of a superuser, and their owner can choose. COPY runs
-- the functions of check constraints, generated columns and partitions, and planning a query those of indexes and
-- statistics. A domain runs its constraints, and a condition on a column can run a cast. Immutable functions of a
-- superuser are safe if all types are a superuser's too; others of PostgreSQL's own can run any SQL (query_to_xml).
-- With session_replication_role = replica, the only triggers that run are those listed here.
-- A transaction that only reads opens check constraints for constraint exclusion alone.
-- Variables of psql: tables, their names as JSON; those of list-hypertables.sql; before_write, if a later
-- transaction will write.
WITH RECURSIVE tables (oid) AS (
    SELECT to_regclass(name)::oid FROM json_array_elements_text(:'tables') name

    -- TimescaleDB keeps the compressed rows of a hypertable in tables that do not inherit from it.
    UNION SELECT unnest(:'compressed_tables'::oid[]) WHERE EXISTS (
        SELECT FROM json_array_elements_text(:'tables') name WHERE to_regclass(name) = ANY (:'hypertables'::oid[]))
    UNION SELECT inhrelid FROM pg_inherits JOIN tables ON inhparent = tables.oid
), parts (classid, objid, expression) AS (
    SELECT 'pg_class'::regclass, tables.oid, partexprs::text
        FROM tables LEFT JOIN pg_partitioned_table ON partrelid = tables.oid
    UNION ALL SELECT 'pg_class'::regclass, indexrelid, concat(indexprs, indpred)
        FROM pg_index JOIN tables ON indrelid = tables.oid
    UNION ALL SELECT 'pg_constraint'::regclass, c.oid, conbin::text
        FROM pg_constraint c JOIN tables ON conrelid = tables.oid
        WHERE :{?before_write} OR current_setting('transaction_read_only') = 'off'
            OR current_setting('constraint_exclusion') <> 'off'
    UNION ALL SELECT 'pg_statistic_ext'::regclass, s.oid, to_jsonb(s)->>'stxexprs'
        FROM pg_statistic_ext s JOIN tables ON stxrelid = tables.oid
    UNION ALL SELECT 'pg_attrdef'::regclass, d.oid, adbin::text
        FROM pg_attrdef d JOIN tables ON adrelid = tables.oid
        JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum AND attgenerated <> ''
), types AS (
    SELECT type.oid, type.typowner, coalesce(element.typtype, type.typtype) AS kind
    FROM parts JOIN pg_depend USING (classid, objid) JOIN pg_type type ON type.oid = refobjid
        LEFT JOIN pg_type element ON element.oid = type.typelem
    WHERE refclassid = 'pg_type'::regclass
), found (classid, oid) AS (
    SELECT 'pg_proc'::regclass, pg_proc.oid
        FROM parts, regexp_matches(expression, 'funcid (\d+)', 'g') id
        JOIN pg_proc ON pg_proc.oid = id[1]::oid JOIN pg_roles ON pg_roles.oid = proowner
        WHERE NOT rolsuper OR provolatile <> 'i'
    UNION SELECT 'pg_type'::regclass, types.oid
        FROM types JOIN pg_roles ON pg_roles.oid = typowner WHERE NOT rolsuper AND kind <> 'e'
    UNION SELECT 'pg_cast'::regclass, pg_cast.oid
        FROM types JOIN pg_cast ON castsource = types.oid
        JOIN pg_proc ON pg_proc.oid = castfunc JOIN pg_roles ON pg_roles.oid = proowner WHERE NOT rolsuper
    UNION SELECT 'pg_trigger'::regclass, t.oid
        FROM pg_trigger t JOIN tables ON tgrelid = tables.oid WHERE tgenabled IN ('A', 'R')
    UNION SELECT 'pg_rewrite'::regclass, r.oid
        FROM pg_rewrite r JOIN tables ON ev_class = tables.oid WHERE rulename <> '_RETURN'
    UNION SELECT 'pg_class'::regclass, oid FROM pg_class JOIN tables USING (oid) WHERE relkind NOT IN ('r', 'p')
)
SELECT pg_describe_object(classid, oid, 0) AS function FROM found
