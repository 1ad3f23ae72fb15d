-- Lists the schemas that have Zabbix's tables, also if some were dropped. It reads only the catalog. A line has: the
-- schema's OID; its name in hexadecimal; whether this role can read its ha_node; the owner of its tables, if that role
-- may log in and read their content. A copy of the tables is younger than the original, and comes after it.
SELECT format('%s|%s|%s|%s', space.oid, encode(convert_to(nspname, 'UTF8'), 'hex'),
    bool_or(attnum IS NOT NULL AND has_schema_privilege(space.oid, 'USAGE') AND has_table_privilege(own.oid, 'SELECT')),
    CASE WHEN bool_or(relname = 'history_uint') THEN
        min(rolname::text) FILTER (WHERE relname = 'dbversion' AND rolcanlogin AND rolname !~ '[[:cntrl:]]') END)
FROM pg_class own JOIN pg_namespace space ON space.oid = relnamespace JOIN pg_roles ON pg_roles.oid = relowner
    LEFT JOIN pg_attribute ON attrelid = own.oid AND relname = 'ha_node' AND relkind = 'r' AND attname = 'lastaccess'
        AND atttypid = 'int4'::regtype
WHERE relname IN ('dbversion', 'ha_node', 'hosts', 'items', 'history_uint') AND relkind IN ('r', 'p')
    AND relpersistence <> 't'
GROUP BY space.oid, nspname HAVING count(*) > 2 ORDER BY count(*) DESC, min(own.oid)
