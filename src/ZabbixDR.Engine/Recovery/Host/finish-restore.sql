-- Makes Zabbix go on with restored rows. The temporary tables are those of restore-deleted.sql. @xid@ is the
-- transaction that deleted the rows.

-- Zabbix's triggers do not run, since they belong to the owner of the tables. They write to the change log, from which
-- Zabbix servers learn of new rows. That is done here. A server that finds a row both deleted and added since it looked
-- last takes it as deleted, so the deletion goes out of the log. Zabbix 6.0 has no such log, and reads all rows.
SELECT to_regclass(format('%I.changelog', :'schema')) IS NOT NULL AS has_changelog \gset
\if :has_changelog
CREATE TEMP TABLE added ON COMMIT DROP AS
SELECT logged[1]::int AS object, (restored.content->>logged[2])::bigint AS objectid
FROM pg_trigger JOIN pg_proc ON pg_proc.oid = tgfoid JOIN deleted ON tgrelid = relation
    JOIN restored USING (number),
    regexp_match(prosrc, 'into\s+changelog.*values\s*\((\d+),\s*new\.(\w+),\s*1', 'i') logged
WHERE NOT tgisinternal AND tgenabled <> 'D' AND logged IS NOT NULL;
DELETE FROM :"schema".changelog log USING added
WHERE log.object = added.object AND log.objectid = added.objectid AND operation = 3;

-- With all columns, so that none of their defaults is computed.
INSERT INTO :"schema".changelog
SELECT row.* FROM added, jsonb_populate_record(NULL:: :"schema".changelog, to_jsonb(added) || jsonb_build_object(
    'changelogid', nextval(pg_get_serial_sequence(format('%I.changelog', :'schema'), 'changelogid')),
    'operation', 1, 'clock', extract(epoch FROM now())::int)) row;
\endif

-- Zabbix 6.0 disables the actions that name a deleted host or trigger. Somebody may have changed them since.
INSERT INTO warnings
SELECT format('Action %s was enabled before the deletion, and is disabled now. Check it, and enable it.', now.name)
FROM deleted, jsonb_array_elements(content) one JOIN :"schema".actions now ON now.actionid::text = one->>'actionid'
WHERE relname = 'actions' AND one->>'status' = '0' AND now.status = 1;

-- A trigger whose problem is gone must be able to report it again.
UPDATE :"schema".triggers SET value = 0
WHERE value = 1
    AND NOT EXISTS (SELECT FROM :"schema".problem WHERE source = 0 AND object = 0 AND objectid = triggerid)
    AND triggerid IN (
        SELECT (one->>'triggerid')::bigint FROM deleted, jsonb_array_elements(content) one WHERE relname = 'triggers');

-- By these tasks, Zabbix would delete the values and events. Each has the number of the transaction that wrote it.
DELETE FROM :"schema".housekeeper WHERE xmin = '@xid@';

-- Zabbix counts the ids itself.
UPDATE :"schema".ids SET nextid = greatest(nextid, (
    SELECT max((one->>field_name)::bigint) FROM deleted, jsonb_array_elements(content) one WHERE relname = table_name))
WHERE table_name IN (SELECT relname FROM deleted);

-- The copy was searched with the rights of the owner of Zabbix's tables.
INSERT INTO warnings
SELECT DISTINCT format(
    'Table %s was not searched for rows that belonged to the host: %s cannot read it, or it is in another schema.',
    conrelid::regclass, hosts.relowner::regrole)
FROM deleted JOIN pg_constraint ON confrelid = relation AND contype = 'f'
    JOIN pg_class child ON child.oid = conrelid
    JOIN pg_class hosts ON hosts.oid = format('%I.hosts', :'schema')::regclass
WHERE child.relnamespace <> hosts.relnamespace OR NOT has_table_privilege(hosts.relowner, child.oid, 'SELECT');
SELECT json_build_object(
    'Hosts', (SELECT json_agg(host ORDER BY host) FROM back), 'Rows', (SELECT count(*) FROM restored),
    'Warnings', (SELECT coalesce(json_agg(warning), '[]') FROM warnings));
