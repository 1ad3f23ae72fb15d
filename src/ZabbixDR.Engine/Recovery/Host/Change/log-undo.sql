-- Writes the entries of the table "entries" to Zabbix's audit log, if a row was written. A hypertable is partitioned by
-- a function of its owner, so this runs as the owner, in the security-restricted operation of convert-table.sql. The
-- owner's code can change the tables, so no later statement may use them.
-- Variables of psql: schema, Zabbix's schema; xid, the transaction that is undone.
SELECT EXISTS (TABLE restored) AS is_changed, relowner::regrole AS owner
FROM pg_class WHERE oid = format('%I.auditlog', :'schema')::regclass \gset
\if :is_changed
SELECT format(
    'CREATE FUNCTION pg_temp.log_undo() RETURNS int LANGUAGE sql AS %L',
    format(
        'INSERT INTO %I.auditlog (auditid, username, clock, ip, action, resourcetype, resourceid, resourcename, '
            || 'recordsetid, details) SELECT "Id", %L, extract(epoch FROM now()), %L, "Action", "Resource", '
            || '"ResourceId", "Name", min("Id") OVER (), %L FROM pg_temp.entries; SELECT 1',
        :'schema', 'ZabbixDR', '', json_build_object('zabbixdr.undone_transaction', json_build_array('add', :'xid'))))
WHERE set_config('check_function_bodies', 'off', TRUE) IS NOT NULL \gexec
GRANT SELECT ON entries TO :owner;
CREATE MATERIALIZED VIEW pg_temp.logging AS SELECT pg_temp.log_undo() WITH NO DATA;
ALTER MATERIALIZED VIEW pg_temp.logging OWNER TO :owner;
SET LOCAL session_replication_role = origin;
SET LOCAL ROLE :owner;
REFRESH MATERIALIZED VIEW pg_temp.logging;
\endif
