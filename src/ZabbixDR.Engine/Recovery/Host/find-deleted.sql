-- Prints the rows that a transaction deleted, changed or locked, as JSON: a line for each table, and first the tables
-- that others refer to. The copy was recovered to just before the transaction's commit. So its changes are undone, but
-- PostgreSQL has left its number on each old row. Values and events are not searched: no transaction of Zabbix deletes
-- them together with a host. User rights are calculated anew (restore-rights.sql). The host's groups are printed too,
-- since they may have been deleted later.
-- Variables of psql: xid, the transaction; schema, Zabbix's schema.
WITH RECURSIVE tables AS (
    SELECT oid, relname FROM pg_class WHERE relkind = 'r' AND relnamespace = quote_ident(:'schema')::regnamespace
        AND has_table_privilege(oid, 'SELECT')
        AND relname !~ '^(history|trends|auditlog|events?|problem|alerts|acknowledges|ids|changelog|housekeeper)(_|$)'
        AND relname !~ '^(hgset|host_hgset|permission)(_|$)'
), ranks (oid, rank) AS (
    SELECT oid, 0 FROM tables
    UNION SELECT conrelid, rank + 1 FROM ranks JOIN pg_constraint ON confrelid = ranks.oid
    WHERE contype = 'f' AND conrelid <> confrelid AND rank < 20
)
SELECT format(
    'SELECT jsonb_build_object(''Table'', %L, ''Rows'', jsonb_agg(found)) FROM %s found '
        || 'WHERE xmax = %L %s HAVING count(*) > 0',
    relname, oid::regclass, :'xid', CASE relname WHEN 'hstgrp' THEN
        format('OR groupid IN (SELECT groupid FROM %2$I.hosts_groups WHERE xmax = %1$L '
            || 'UNION SELECT groupid FROM %2$I.group_prototype WHERE xmax = %1$L)', :'xid', :'schema') END)
FROM tables JOIN ranks USING (oid) GROUP BY oid, relname ORDER BY max(rank), relname \gexec
