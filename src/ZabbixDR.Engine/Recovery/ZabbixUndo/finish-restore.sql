-- Makes Zabbix go on with restored rows, and prints the result as JSON. The temporary tables are those of the scripts
-- before it. Variable of psql: xid, the transaction that deleted the rows.

-- Zabbix's triggers do not run, since they belong to the owner of the tables. They write to the change log, from which
-- Zabbix servers learn of new rows. That is done here. A server that finds a row both deleted and added since it looked
-- last takes it as deleted, so the deletion goes out of the log. Zabbix 6.0 has no such log, and reads all rows.
\if :has_changelog
INSERT INTO added
SELECT DISTINCT logged[1]::int AS object, (content->>logged[2])::bigint AS objectid, operation
FROM pg_trigger JOIN pg_proc ON pg_proc.oid = tgfoid JOIN pg_class ON pg_class.oid = tgrelid
    CROSS JOIN regexp_match(prosrc, 'into\s+changelog.*values\s*\((\d+),\s*new\.(\w+),\s*1', 'i') logged
    JOIN restored ON restored.relname = pg_class.relname::text
WHERE relnamespace = quote_ident(:'schema')::regnamespace
    AND NOT tgisinternal AND tgenabled <> 'D' AND logged IS NOT NULL;
DELETE FROM :"schema".changelog log USING added
WHERE log.object = added.object AND log.objectid = added.objectid AND log.operation = 3 AND added.operation = 1;

-- With all columns, so that none of their defaults is computed.
INSERT INTO :"schema".changelog
SELECT row.* FROM added, jsonb_populate_record(NULL:: :"schema".changelog, to_jsonb(added) || jsonb_build_object(
    'changelogid', nextval(pg_get_serial_sequence(format('%I.changelog', :'schema'), 'changelogid')),
    'clock', extract(epoch FROM now())::int)) row;
\endif

-- Zabbix 6.0 disables the actions that name a deleted host or trigger. One is enabled again if nobody has changed it
-- since, and no action lacks a condition or an operation.
CREATE OR REPLACE TEMP VIEW of_actions AS
SELECT id, is_there FROM deleted
WHERE relname IN ('conditions', 'operations', 'opcommand_hst', 'optemplate') AND state = 'deleted';
INSERT INTO disabled
SELECT actionid, name, now.xmin = :'xid' AND NOT EXISTS (
    SELECT FROM of_actions WHERE NOT is_there AND id NOT IN (TABLE chosen)) AS is_complete
FROM deleted JOIN :"schema".actions now ON actionid::text = content->>'actionid'
WHERE relname = 'actions' AND content->>'status' = '0' AND now.status = 1
    AND EXISTS (SELECT FROM of_actions JOIN chosen USING (id)) AND NOT :is_whole;
UPDATE :"schema".actions SET status = 0 WHERE actionid IN (SELECT actionid FROM disabled WHERE is_complete);
INSERT INTO warnings
SELECT format('Action %s was enabled before the deletion, and is disabled now. Check it, and enable it.', name)
FROM disabled WHERE NOT is_complete;

-- Without one of its conditions, an action would send messages and run commands for other hosts. Zabbix 6.0 disables
-- it too when it deletes what a condition names (deleteForce in CHost.php).
WITH widened AS (
    UPDATE :"schema".actions SET status = 1 WHERE status = 0 AND :is_whole AND EXISTS (TABLE restored) AND actionid IN (
        SELECT (content->>'actionid')::bigint FROM deleted JOIN away USING (id)
        WHERE relname = 'conditions' AND state = 'deleted' AND NOT is_there)
    RETURNING name
)
INSERT INTO warnings
SELECT format('Action %s %s disabled: a condition named what was deleted since. Check it, and enable it.', name, :'is')
FROM widened ORDER BY name;

-- A trigger whose problem is gone must be able to report it again.
CREATE OR REPLACE TEMP VIEW new_rows AS SELECT relname, content FROM restored WHERE operation = 1;
UPDATE :"schema".:"trigger_states" SET value = 0
WHERE value = 1
    AND NOT EXISTS (SELECT FROM :"schema".problem WHERE source = 0 AND object = 0 AND objectid = triggerid)
    AND triggerid IN (SELECT (content->>'triggerid')::bigint FROM new_rows WHERE relname = 'triggers');

-- By these tasks, Zabbix would delete the values and events.
CREATE OR REPLACE TEMP VIEW tasks AS
SELECT field, object, (content->>key)::bigint AS objectid FROM new_rows JOIN (VALUES
    ('items', 'itemid', 'itemid', 0), ('items', 'itemid', 'lldruleid', 0), ('triggers', 'triggerid', 'triggerid', 1),
    ('services', 'serviceid', 'serviceid', 2), ('dhosts', 'dhostid', 'dhostid', 3),
    ('dservices', 'dserviceid', 'dserviceid', 4)
) known (relname, key, field, object) USING (relname);
\if :has_object_tasks
DELETE FROM :"schema".housekeeper WHERE (object, objectid) IN (SELECT object, objectid FROM tasks);
\else
DELETE FROM :"schema".housekeeper WHERE (field::text, value) IN (SELECT field, objectid FROM tasks);
\endif

-- Zabbix counts the ids itself.
UPDATE :"schema".ids SET nextid = highest FROM (
    SELECT table_name, field_name, max((content->>field_name)::bigint) AS highest
    FROM :"schema".ids JOIN new_rows ON relname = table_name GROUP BY table_name, field_name
) used WHERE (used.table_name, used.field_name) = (ids.table_name, ids.field_name) AND highest > nextid;

INSERT INTO linked
SELECT host.hostid, host.host::text, template.hostid AS templateid, template.host AS template
FROM new_rows JOIN :"schema".hosts host ON host.hostid = (content->>'hostid')::bigint AND host.flags & 2 = 0
    JOIN :"schema".hosts template ON template.hostid = (content->>'templateid')::bigint
WHERE relname = 'hosts_templates';

-- Zabbix copies a change of a template only to the hosts that are linked at that moment. A host may have values of its
-- own, so a difference counts only in a row that was written since. "content" has no id that differs on a host.
CREATE OR REPLACE TEMP VIEW inheritable (hostid, kind, id, templateid, written, content) AS
SELECT hostid, 'item', itemid, templateid, xmin,
    to_jsonb(items.*) - '{itemid, hostid, templateid, uuid, interfaceid, master_itemid}'::text[]
FROM :"schema".items
UNION ALL SELECT hostid, 'step', itemid, templateid, step.xmin, to_jsonb(step.*) - '{item_preprocid, itemid}'::text[]
FROM :"schema".items JOIN :"schema".item_preproc step USING (itemid)
UNION ALL SELECT hostid, 'trigger', triggerid, triggers.templateid, triggers.xmin,
    to_jsonb(triggers.*) - '{triggerid, templateid, uuid, value, state, error, lastchange}'::text[]
        || jsonb_build_object(
            'expression', regexp_replace(expression, '\{\d+\}', '', 'g'),
            'recovery_expression', regexp_replace(recovery_expression, '\{\d+\}', '', 'g'),
            'function', ARRAY[key_, functions.name, parameter])
FROM :"schema".items JOIN :"schema".functions USING (itemid) JOIN :"schema".triggers USING (triggerid)
UNION ALL SELECT hostid, 'graph', graphid, graphs.templateid, line.xmin, to_jsonb(key_)
FROM :"schema".items JOIN :"schema".graphs_items line USING (itemid) JOIN :"schema".graphs USING (graphid);
WITH newer AS MATERIALIZED (
    SELECT * FROM inheritable
    WHERE hostid = ANY (ARRAY(SELECT DISTINCT templateid FROM linked))
        AND age(written) BETWEEN 1 AND age(:'xid'::xid) - 1
), lacking AS (
    SELECT linked.hostid, kind, id, content FROM linked JOIN newer ON newer.hostid = linked.templateid
    EXCEPT SELECT hostid, kind, templateid, content FROM inheritable
    WHERE templateid = ANY (ARRAY(SELECT id FROM newer))
)
INSERT INTO warnings
SELECT format('Template %s was changed since, and %s lacks that change. Unlink the template, and link it again.',
    template, min(host) || CASE WHEN count(DISTINCT host) > 1 THEN ' (and others)' ELSE '' END)
FROM lacking JOIN newer USING (kind, id, content)
    JOIN linked ON (linked.hostid, linked.templateid) = (lacking.hostid, newer.hostid)
GROUP BY template ORDER BY template;

-- A host that was linked later has inherited the changed template, and none of its rows are in the transaction.
WITH later AS (
    SELECT link.templateid, host FROM :"schema".hosts_templates link JOIN :"schema".hosts USING (hostid)
    WHERE :is_whole AND age(link.xmin) BETWEEN 1 AND age(:'xid'::xid) - 1 AND flags & 2 = 0
), parts (templateid, key, id) AS (
    SELECT hostid, key, id
    FROM :"schema".items LEFT JOIN :"schema".functions USING (itemid) LEFT JOIN :"schema".graphs_items USING (itemid),
        LATERAL (VALUES ('itemid', itemid), ('triggerid', triggerid), ('graphid', graphid)) part (key, id)
    WHERE hostid IN (SELECT templateid FROM later)
    UNION ALL SELECT hostid, 'httptestid', httptestid FROM :"schema".httptest
), changed AS (
    SELECT templateid FROM parts WHERE (key, to_jsonb(id)) IN (
        SELECT key, content->key FROM restored, unnest('{itemid, triggerid, graphid, httptestid}'::text[]) key)
)
INSERT INTO warnings
SELECT format('Template %s was linked to %s since, so the change stays there. Unlink it, and link it again.',
    template.host, min(later.host) || CASE WHEN count(*) > 1 THEN ' (and others)' ELSE '' END)
FROM later JOIN :"schema".hosts template ON template.hostid = later.templateid
WHERE later.templateid IN (TABLE changed) GROUP BY template.host ORDER BY template.host;

-- The copy was searched with the rights of the owner of Zabbix's tables.
INSERT INTO warnings
SELECT DISTINCT format(
    'Table %s was not searched for rows that belonged to the host: %s cannot read it, or it is in another schema.',
    conrelid::regclass, hosts.relowner::regrole)
FROM tables JOIN pg_constraint ON confrelid = relation AND contype = 'f'
    JOIN pg_class child ON child.oid = conrelid
    JOIN pg_class hosts ON hosts.oid = format('%I.hosts', :'schema')::regclass
WHERE child.relnamespace <> hosts.relnamespace OR NOT has_table_privilege(hosts.relowner, child.oid, 'SELECT');
-- The housekeeper deletes the values of a deleted item, and those beyond a storage period that was shortened.
CREATE OR REPLACE TEMP VIEW with_values AS
SELECT (content->>'itemid')::bigint AS itemid FROM deleted
WHERE relname = 'items' AND (content->>'flags')::int & 3 = 0 AND (
    state = 'deleted' AND CASE WHEN is_there THEN :is_whole ELSE id IN (TABLE chosen) END
    OR id IN (SELECT id FROM changes WHERE name IN ('history', 'trends')));

SELECT jsonb_build_object(
    'UndoneBy', txid_current() % 4294967296,
    'Items', (SELECT coalesce(jsonb_agg(itemid), '[]') FROM with_values),
    'Renamed', (SELECT coalesce(jsonb_object_agg(hostid, host), '{}') FROM renamed),
    'Discovered', (
        SELECT coalesce(jsonb_object_agg(kind, ids), '{}') FROM (
            SELECT kind, jsonb_agg(content->(kind || 'id'))
            FROM new_rows JOIN unnest('{host, item, trigger, graph}'::text[]) kind ON relname = kind || 's'
            WHERE (content->>'flags')::int & 4 = 4 GROUP BY kind) kinds (kind, ids)),
    'Hosts', (SELECT coalesce(jsonb_agg(host ORDER BY host), '[]') FROM back),
    'Owners', (
        SELECT coalesce(jsonb_agg(DISTINCT host), '[]') FROM restored, pg_temp.host_of(content) host
        WHERE :is_whole AND host !~ '\{#' AND relname !~ :'recorded'),
    'Moved', (
        SELECT coalesce(jsonb_agg(content->'hostid'), '[]') FROM (
            SELECT content FROM new_rows WHERE relname = 'hosts'
            UNION SELECT key FROM fields WHERE relname = 'hosts' AND name ~ '^(proxy|monitored_by)') hosts),
    'Relinked', (
        SELECT coalesce(jsonb_agg(DISTINCT host), '[]') FROM linked WHERE host NOT IN (SELECT host FROM back)),
    'Rows', (SELECT count(*) FROM restored) - (SELECT count(*) FROM renamed),
    'Reverted', (SELECT count(*) FROM restored WHERE operation = 2) - (SELECT count(*) FROM renamed),
    'Removed', (SELECT count(*) FROM restored WHERE operation = 3),
    'Warnings', (SELECT coalesce(jsonb_agg(warning), '[]') FROM warnings));
