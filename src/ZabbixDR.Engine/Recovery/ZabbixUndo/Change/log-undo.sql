-- Writes the entries of the table "entries" to Zabbix's audit log. A hypertable is partitioned by a function of its
-- owner, so this runs as the owner, and must be the last script of its transaction.
-- Variable of psql: schema, Zabbix's schema.
SELECT relowner::regrole AS owner, relnamespace::regnamespace AS path, format($$
    INSERT INTO %I.auditlog (
        auditid, username, clock, ip, action, resourcetype, resourceid, resourcename, recordsetid, details)
    SELECT "Id", 'ZabbixDR', extract(epoch FROM now()), '', "Action", "Resource", "ResourceId", "Name",
        min("Id") OVER (), json_build_object('zabbixdr.undone_transaction', json_build_array('add', "Xid"))
    FROM pg_temp.entries$$, :'schema') AS statement
FROM pg_class WHERE oid = format('%I.auditlog', :'schema')::regclass \gset
GRANT SELECT ON entries TO :owner;
SET LOCAL session_replication_role = origin;
@restricted-call@
