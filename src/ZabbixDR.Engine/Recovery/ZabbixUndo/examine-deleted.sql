-- Compares the rows of find-deleted.sql with the database of now, and prints what can be asked for: a line of JSON
-- for each deleted host and template, or else for each removed link to a template. Changes only temporary tables.
-- The temporary table "deleted" has the rows. Their state is "deleted", "changed", or "group" for a host group that the
-- transaction did not delete. The table "inserted" has the rows that will be removed (pair-rows.sql).
-- Variable of psql, also for the other scripts of this transaction: schema, Zabbix's schema.
INSERT INTO tables
SELECT number, relname, to_regclass(format('%I.%I', :'schema', relname)) AS relation, count(*)
FROM (SELECT number, relname FROM deleted UNION ALL SELECT number, relname FROM inserted) touched
GROUP BY number, relname;

-- Rows of a table that was dropped since are left out.
WITH dropped AS (DELETE FROM tables WHERE relation IS NULL RETURNING *)
INSERT INTO warnings
SELECT format('Rows of %s that were not restored: %s. The table no longer exists.', relname, count) FROM dropped;
DELETE FROM deleted WHERE relname NOT IN (SELECT relname FROM tables);
DELETE FROM inserted WHERE relname NOT IN (SELECT relname FROM tables);

@list-keys@

-- Locks the tables that the undo uses, and refuses their functions before it reads them.
INSERT INTO used
SELECT relation FROM tables UNION SELECT target::regclass FROM keys
UNION SELECT relation FROM unnest(:'usual'::text[]) name, to_regclass(format('%I.%I', :'schema', name)) relation
WHERE relation IS NOT NULL;
SELECT format('LOCK TABLE %s IN SHARE UPDATE EXCLUSIVE MODE', relation) FROM used ORDER BY relation \gexec
SELECT json_agg(relation::text) AS tables FROM used \gset
@refuse-functions@

@adapt-rows@

-- Each reference of each row: whether its target is in the database, and which of the rows it is.
INSERT INTO refs
SELECT id, key, kind, target, value, NULL::int AS referred, FALSE AS is_there
FROM deleted JOIN keys ON child = relname AND content @> applies, LATERAL (
    SELECT jsonb_object_agg(other, content->>own) AS value FROM unnest(columns, targets) pair (own, other)
    HAVING bool_and(content->>own IS NOT NULL)) filled;
ANALYZE refs;
UPDATE refs SET referred = own.id FROM refs own
WHERE own.kind = 'own' AND refs.kind <> 'own' AND own.target = refs.target AND own.value = refs.value;
SELECT lookup FROM keys \gexec
ANALYZE refs;

-- A row is there if its primary key is. A link to a template is there under any id, unless that row will be removed.
UPDATE deleted SET is_there = TRUE WHERE id IN (SELECT id FROM refs WHERE kind = 'own' AND is_there);
UPDATE deleted SET is_there = TRUE FROM :"schema".hosts_templates now
WHERE relname = 'hosts_templates' AND now.hostid::text = content->>'hostid'
    AND now.templateid::text = content->>'templateid'
    AND now.hosttemplateid::text NOT IN (SELECT key->>'hosttemplateid' FROM inserted WHERE relname = 'hosts_templates');
ANALYZE deleted;

-- The answer. Host prototypes have flag 2. A discovered host is a part of something else if its prototype went too.
WITH parts AS (
    SELECT own.referred AS id
    FROM refs own JOIN keys own_key USING (key)
        JOIN refs origin USING (id) JOIN keys origin_key ON origin_key.key = origin.key
        JOIN deleted prototype ON prototype.id = origin.referred AND prototype.state = 'deleted'
    WHERE own_key.child = 'host_discovery' AND own_key.columns = '{hostid}' AND own.referred IS NOT NULL
        AND origin_key.columns = '{parent_hostid}'
), hosts AS (
    SELECT id, content->>'host' AS name, is_there, id IN (SELECT id FROM parts) AS is_part
    FROM deleted WHERE relname = 'hosts' AND state = 'deleted' AND (content->>'flags')::int & 2 = 0
)
SELECT to_jsonb(one) FROM (
    SELECT id, name, NULL, is_there, is_part FROM hosts
    UNION ALL
    -- Links count only if no host of its own was deleted, and only those that did not go with another row.
    SELECT id, host.host::text, template.host::text, is_there, FALSE
    FROM deleted JOIN :"schema".hosts host ON host.hostid::text = content->>'hostid'
        JOIN :"schema".hosts template ON template.hostid::text = content->>'templateid'
    WHERE relname = 'hosts_templates' AND NOT EXISTS (SELECT FROM hosts WHERE NOT is_part) AND NOT EXISTS (
        SELECT FROM refs JOIN deleted whole ON whole.id = referred WHERE refs.id = deleted.id AND state = 'deleted')
) one ("Id", "Name", "Template", "IsThere", "IsPart");
