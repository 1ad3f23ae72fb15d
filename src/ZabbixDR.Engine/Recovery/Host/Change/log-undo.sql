-- Writes the entries of the table "entries" to Zabbix's audit log, if a row was written. A hypertable is partitioned by
-- a function of its owner, so this runs as the owner.
-- Variables of psql: schema, Zabbix's schema; xid, the transaction that is undone.
SELECT EXISTS (TABLE restored) AS is_changed, relowner::regrole AS owner, format(
    'INSERT INTO %I.auditlog (auditid, username, clock, ip, action, resourcetype, resourceid, resourcename, '
        || 'recordsetid, details) SELECT "Id", %L, extract(epoch FROM now()), %L, "Action", "Resource", '
        || '"ResourceId", "Name", min("Id") OVER (), %L FROM pg_temp.entries',
    :'schema', 'ZabbixDR', '', json_build_object('zabbixdr.undone_transaction', json_build_array('add', :'xid')))
    AS statement
FROM pg_class WHERE oid = format('%I.auditlog', :'schema')::regclass \gset
\if :is_changed
GRANT SELECT ON entries TO :owner;
SET LOCAL session_replication_role = origin;
@restricted-call@
\endif
