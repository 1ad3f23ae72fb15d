-- Lists the tables of a database that a recovery empties. It reads only the catalog.
-- A table is Zabbix's if it, or a table that it is a partition or chunk of, is in Zabbix's schema and has Zabbix's owner
-- or one of the names that a partitioning script may have given to another owner. Compressed chunks count too.
-- A table can become logged only after those that it refers to, so these have a lower depth.
WITH RECURSIVE unlogged AS (
    SELECT oid FROM pg_class WHERE relkind = 'r' AND relpersistence = 'u'
), family (oid, ancestor) AS (
    SELECT oid, oid FROM unlogged UNION SELECT oid, inhparent FROM family JOIN pg_inherits ON inhrelid = ancestor
), referring (oid, depth) AS (
    SELECT oid, 0 FROM unlogged
    UNION SELECT conrelid, depth + 1 FROM referring JOIN pg_constraint ON confrelid = referring.oid
    WHERE conrelid <> confrelid AND depth < 20
), of_zabbix AS (
    SELECT family.oid FROM family JOIN pg_class own ON own.oid = ancestor
        JOIN pg_class mark ON mark.relname IN ('dbversion', 'ha_node') AND mark.relkind = 'r'
    WHERE own.relnamespace::regnamespace::text = '_timescaledb_internal' AND own.relname ~ '^_?compress'
        OR own.relnamespace = mark.relnamespace AND (own.relowner = mark.relowner
            OR own.relname ~ '^((history|trends)(_(uint|str|text|log|bin|json))?|events|alerts|auditlog)$')
)
SELECT own.oid, format('%s.%I', relnamespace::regnamespace, relname) AS name, depth,
    own.oid IN (TABLE of_zabbix) AS is_of_zabbix
FROM (SELECT oid, max(depth) AS depth FROM referring GROUP BY oid) deepest JOIN pg_class own USING (oid)
