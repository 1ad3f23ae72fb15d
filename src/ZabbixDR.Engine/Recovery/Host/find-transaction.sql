-- Finds the transaction that deleted a host or template: Zabbix writes to its audit log in the same one, and PostgreSQL
-- leaves the transaction's number on the row. Prints that number and all that it deleted. Prints "exists" and a name if
-- there is a host with one of the names now, and nothing if the log does not have it.
-- Variables of psql: host, its technical name; schema, Zabbix's schema.
BEGIN READ ONLY;
LOCK TABLE :"schema".auditlog, :"schema".hosts IN SHARE UPDATE EXCLUSIVE MODE;
SELECT json_build_array(format('%I.auditlog', :'schema'), format('%I.hosts', :'schema')) AS tables \gset

-- With TimescaleDB, the check constraints of the log's chunks call a function of their owner. The planner does not open
-- them with this setting, nor does TimescaleDB if each chunk is read by itself.
SET LOCAL constraint_exclusion = off;
@refuse-functions@
WITH RECURSIVE parts (oid) AS (
    SELECT format('%I.auditlog', :'schema')::regclass::oid
    UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = parts.oid
)
SELECT string_agg(
    format('SELECT xmin, resourcename, clock FROM ONLY %s WHERE resourcetype IN (4, 30) AND action = 2', oid::regclass),
    ' UNION ALL ') AS deletions
FROM parts JOIN pg_class USING (oid) WHERE relkind = 'r' \gset
WITH deletions (transaction, host, clock) AS (
    :deletions
), log AS (
    SELECT transaction FROM deletions WHERE host = :'host' ORDER BY clock DESC LIMIT 1
), gone AS (
    SELECT host FROM deletions JOIN log USING (transaction) UNION SELECT :'host'
)
SELECT coalesce(
    (SELECT 'exists ' || host FROM :"schema".hosts JOIN gone USING (host) ORDER BY host LIMIT 1),
    (SELECT format('%s %s', transaction, (SELECT string_agg(host, ', ' ORDER BY host) FROM gone)) FROM log));
COMMIT;
