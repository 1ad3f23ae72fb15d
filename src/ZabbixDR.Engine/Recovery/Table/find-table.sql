-- Prints as JSON whether a table can be restored alone, and nothing if it does not exist. It reads only catalogs: a
-- superuser who opens a table may run functions that the table's owner put there.
-- Variables of psql: table, its quoted name with its schema; is_renamed, whether it comes back under another name.
SELECT to_regclass(:'table') IS NOT NULL AS is_there, coalesce(to_regclass(:'table')::oid, 0) AS root \gset
\if :is_there
@hypertable@

-- Under another name, it has no connection to other tables.
WITH family (oid) AS (
    SELECT :root::oid UNION SELECT relid FROM pg_partition_tree(:root)
), partners (oid) AS (
    SELECT inhparent FROM pg_inherits WHERE inhrelid = :root
    UNION SELECT confrelid FROM pg_constraint JOIN family ON conrelid = family.oid WHERE contype = 'f'
    UNION SELECT conrelid FROM pg_constraint JOIN family ON confrelid = family.oid
    EXCEPT SELECT oid FROM family
)
SELECT coalesce(jsonb_agg(oid::regclass::text), '[]') AS partners,
    coalesce(jsonb_agg(oid::regclass::text), '[]') || to_jsonb(:'table'::text) AS tables
FROM partners WHERE NOT :'is_renamed' \gset

WITH family AS (
    SELECT * FROM pg_class WHERE oid = :root OR oid IN (SELECT relid FROM pg_partition_tree(:root))
), children AS (
    SELECT pg_class.* FROM pg_class JOIN pg_inherits ON inhrelid = oid WHERE inhparent = :root AND NOT relispartition
), names (name) AS (
    SELECT relname FROM pg_class UNION ALL SELECT attname FROM pg_attribute UNION ALL SELECT conname FROM pg_constraint
    UNION ALL SELECT tgname FROM pg_trigger UNION ALL SELECT polname FROM pg_policy
    UNION ALL SELECT rulename FROM pg_rewrite UNION ALL SELECT nspname FROM pg_namespace
    UNION ALL SELECT rolname FROM pg_roles
)
SELECT json_build_object(
    'Problem', CASE
        WHEN relkind NOT IN ('r', 'p') THEN 'it is not a table'
        WHEN relnamespace::regnamespace::text = '_timescaledb_internal'
            THEN 'it is a chunk of TimescaleDB. Name its hypertable instead'
        WHEN :'hypertable_problem' <> '' THEN :'hypertable_problem'
        WHEN :'is_hypertable' AND relforcerowsecurity THEN 'row-level security hides rows from its owner'
        WHEN NOT :'is_hypertable' AND EXISTS (SELECT FROM children) THEN 'its rows are in tables that inherit from it'
        WHEN EXISTS (SELECT FROM (TABLE family UNION ALL TABLE children) part WHERE relkind NOT IN ('r', 'p'))
            THEN 'a partition of it is a foreign table'
        WHEN EXISTS (SELECT FROM family WHERE relpersistence <> 'p')
            THEN 'it is unlogged, and no backup has the rows of such a table'
        WHEN EXISTS (
            SELECT FROM pg_depend JOIN family ON objid = oid AND relkind = 'p'
            WHERE classid = 'pg_class'::regclass AND refclassid = 'pg_type'::regclass)
            THEN 'it is partitioned, and has a column of a type that is not PostgreSQL''s own'
        WHEN EXISTS (SELECT FROM names WHERE name ~ '[[:cntrl:]]')
            THEN 'a name in the database has a control character, which can add commands to a dump'
    END,
    'Bytes', :compressed_bytes
        + (SELECT sum(pg_total_relation_size(oid)) FROM (TABLE family UNION ALL TABLE children) part),
    'Tablespaces', ARRAY(
        SELECT DISTINCT coalesce(spcname, '') FROM (TABLE family UNION ALL TABLE children) part
            LEFT JOIN pg_index ON indrelid = part.oid JOIN pg_class stored ON stored.oid IN (part.oid, indexrelid)
            LEFT JOIN pg_tablespace ON pg_tablespace.oid = stored.reltablespace),
    'Partners', :'partners'::json,
    'Conversion', nullif(:'conversion', ''),
    'HasPolicies', :'has_policies'::bool,

    -- Only the owner's queries run the function by which a hypertable is partitioned, such as Zabbix's cuid_timestamp.
    'Functions', (SELECT coalesce(json_agg(function), '[]') FROM (
@functions@
    ) found WHERE function <> ALL (:'partitioning'::text[])))
FROM pg_class WHERE oid = :root;
\endif
