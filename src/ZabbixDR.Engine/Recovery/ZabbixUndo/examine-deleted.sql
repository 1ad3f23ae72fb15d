-- Compares the rows of find-deleted.sql with the database of now, and prints what can be asked for: a line of JSON
-- for each deleted host and template, or else for each removed link to a template. Changes only temporary tables.
-- The temporary table "deleted" has the rows. Their state is "deleted", "changed", or "group" for a host group that the
-- transaction did not delete. The table "inserted" has the rows that will be removed (pair-rows.sql).
-- Variable of psql, also for the other scripts of this transaction: schema, Zabbix's schema.
INSERT INTO tables
SELECT number, relname, to_regclass(format('%I.%I', :'schema', relname)) AS relation, count(*)
FROM (SELECT number, relname FROM deleted UNION ALL SELECT number, relname FROM inserted) touched
GROUP BY number, relname;
WITH dropped AS (DELETE FROM tables WHERE relation IS NULL RETURNING *)
INSERT INTO warnings
SELECT format('Rows of %s that were not restored: %s. The table no longer exists.', relname, count) FROM dropped;
DELETE FROM deleted WHERE relname NOT IN (SELECT relname FROM tables);
DELETE FROM inserted WHERE relname NOT IN (SELECT relname FROM tables);

-- The kind of a key says what Zabbix does with a row when the row that it refers to is deleted.
--   cascade: deletes it. reset: empties the column. needed: refuses. own: it is the row's primary key.
--   axis: empties the column, and sets the column "mode" to 0. So for the item of a graph's axis, or of a map's link.
-- "applies" has what a row must contain for the key to count.
INSERT INTO keys
WITH declared AS (
    SELECT tables.relname AS child, target.relname::text AS parent, target.oid AS target, contype, confdeltype,
        array_agg(own.attname::text) AS columns, array_agg(other.attname::text) AS targets
    FROM tables JOIN pg_constraint ON conrelid = relation AND contype IN ('p', 'f') AND conparentid = 0
        JOIN pg_class target ON target.oid = CASE contype WHEN 'p' THEN conrelid ELSE confrelid END
        CROSS JOIN LATERAL unnest(conkey, coalesce(confkey, conkey)) pair (conkey, confkey)
        JOIN pg_attribute own ON own.attrelid = conrelid AND own.attnum = pair.conkey
        JOIN pg_attribute other ON other.attrelid = target.oid AND other.attnum = pair.confkey
    GROUP BY tables.relname, target.oid, pg_constraint.oid
), known AS (
    SELECT child, parent, target, columns, targets, '{}'::jsonb AS applies, CASE
        WHEN contype = 'p' THEN 'own'
        WHEN columns = '{templateid}' AND child = parent OR columns = '{valuemapid}' AND child = 'items' THEN 'reset'
        WHEN columns <@ '{ymin_itemid, ymax_itemid}' AND child = 'graphs' THEN 'axis'
        WHEN columns = '{itemid}' AND child = 'sysmaps_links' THEN 'axis'
        WHEN columns = '{proxy_hostid}' THEN 'needed'
        WHEN confdeltype = 'c' OR parent IN ('hosts', 'items', 'triggers', 'graphs', 'httptest', 'group_prototype')
            THEN 'cascade'
        ELSE 'needed' END AS kind
    FROM declared
    UNION ALL
    SELECT child, parent, format('%I.%I', :'schema', parent)::regclass, ARRAY[own], ARRAY[other], applies::jsonb,
        'cascade'
    FROM (VALUES
        ('sysmaps_elements', 'elementid', 'hosts', 'hostid', '{"elementtype": 0}'),
        ('sysmaps_elements', 'elementid', 'hstgrp', 'groupid', '{"elementtype": 3}'),
        ('conditions', 'value', 'hstgrp', 'groupid', '{"conditiontype": 0}'),
        ('conditions', 'value', 'hosts', 'hostid', '{"conditiontype": 1}'),
        ('conditions', 'value', 'triggers', 'triggerid', '{"conditiontype": 2}'),
        ('conditions', 'value', 'hosts', 'hostid', '{"conditiontype": 13}'),
        ('profiles', 'value_id', 'items', 'itemid', '{"idx": "web.favorite.graphids", "source": "itemid"}'),
        ('profiles', 'value_id', 'graphs', 'graphid', '{"idx": "web.favorite.graphids", "source": "graphid"}')
    ) undeclared (child, own, parent, other, applies)
    WHERE child IN (SELECT relname FROM tables)
)
SELECT *, CASE WHEN kind = 'axis' THEN CASE child
    WHEN 'graphs' THEN replace(columns[1], 'itemid', 'type') ELSE 'indicator_type' END END AS mode, format(
    'UPDATE refs SET is_there = EXISTS (SELECT FROM %1$s there, jsonb_populate_record(NULL::%1$s, refs.value) sought '
        || 'WHERE %2$s) WHERE key = %3$s',
    target::regclass, (SELECT string_agg(format('there.%1$I = sought.%1$I', name), ' AND ') FROM unnest(targets) name),
    key) AS lookup
FROM (SELECT row_number() OVER () AS key, * FROM known) numbered;

-- restore-deleted.sql keeps only the keys that it checks. A preview needs the others too.
INSERT INTO all_keys TABLE keys;

INSERT INTO used
SELECT relation FROM tables UNION SELECT target::regclass FROM keys
UNION SELECT relation FROM unnest(:'usual'::text[]) name, to_regclass(format('%I.%I', :'schema', name)) relation
WHERE relation IS NOT NULL;
SELECT format('LOCK TABLE %s IN SHARE UPDATE EXCLUSIVE MODE', relation) FROM used ORDER BY relation \gexec
SELECT json_agg(relation::text) AS tables FROM used \gset
@refuse-functions@

-- Columns that are new since get their default if it is a constant: a superuser must not compute the owner's defaults.
-- Zabbix finds out itself whether a host is in maintenance.
UPDATE deleted SET content = constants || CASE deleted.relname WHEN 'hosts'
    THEN content - '{maintenanceid, maintenance_status, maintenance_type, maintenance_from}'::text[] ELSE content END
FROM tables JOIN (
    SELECT adrelid, jsonb_object_agg(attname, coalesce(constant[1], constant[2])) AS constants
    FROM pg_attrdef JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum,
        regexp_match(pg_get_expr(adbin, adrelid), '^(?:''([^'']*)''::[a-z ]+|(-?[0-9.]+))$') constant
    WHERE constant IS NOT NULL GROUP BY adrelid
) known ON adrelid = relation
WHERE tables.number = deleted.number;
ANALYZE deleted;

-- A group with the same name takes the place of the old one. So does a group prototype: Zabbix 7.0 replaces them when
-- it unlinks a template (CHostPrototype.php, unlinkTemplateObjects).
INSERT INTO twins
SELECT id, relname, content->>'groupid' AS old, min(now.groupid) AS new
FROM deleted JOIN :"schema".hstgrp now ON now.name = content->>'name'
WHERE relname = 'hstgrp' AND to_jsonb(now.*)->'type' IS NOT DISTINCT FROM content->'type'
    AND content->>'groupid' NOT IN (SELECT groupid::text FROM :"schema".hstgrp)
    AND now.groupid::text NOT IN (SELECT key->>'groupid' FROM inserted WHERE relname = 'hstgrp')
GROUP BY id, relname, content
UNION ALL SELECT id, relname, content->>'group_prototypeid', min(now.group_prototypeid)
FROM deleted JOIN :"schema".group_prototype now ON now.hostid::text = content->>'hostid' AND now.name = content->>'name'
WHERE relname = 'group_prototype' AND now.name <> ''
    AND content->>'group_prototypeid' NOT IN (SELECT group_prototypeid::text FROM :"schema".group_prototype)
    AND now.group_prototypeid::text NOT IN (
        SELECT key->>'group_prototypeid' FROM inserted WHERE relname = 'group_prototype')
GROUP BY id, relname, content;
UPDATE deleted SET content = content || patch FROM (
    SELECT deleted.id, jsonb_object_agg(columns[1], new) AS patch
    FROM twins JOIN keys ON parent = twins.relname
        JOIN deleted ON deleted.relname = child AND content->>columns[1] = old AND content @> applies
    GROUP BY deleted.id
) patches WHERE patches.id = deleted.id;

-- So does a proxy or a proxy group. In Zabbix 6.0, a proxy is a host with status 5 or 6.
SELECT format(
    'UPDATE deleted SET content = content || jsonb_build_object(%1$L, now.%2$I, ''proxy is new'', TRUE) FROM %3$s now '
        || 'WHERE relname = ''hosts'' AND %4$s = content->>''proxy name'' '
        || 'AND content->>%1$L IS NOT NULL AND content->>%1$L NOT IN (SELECT %2$I::text FROM %3$s)',
    columns[1], targets[1], target::regclass,
    CASE parent WHEN 'hosts' THEN 'now.status IN (5, 6) AND now.host' ELSE 'now.name' END)
FROM keys WHERE child = 'hosts' AND columns <@ '{proxyid, proxy_groupid, proxy_hostid}' \gexec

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
UPDATE deleted SET is_there = TRUE WHERE id IN (SELECT id FROM refs WHERE kind = 'own' AND is_there);
UPDATE deleted SET is_there = TRUE FROM :"schema".hosts_templates now
WHERE relname = 'hosts_templates' AND now.hostid::text = content->>'hostid'
    AND now.templateid::text = content->>'templateid'
    AND now.hosttemplateid::text NOT IN (SELECT key->>'hosttemplateid' FROM inserted WHERE relname = 'hosts_templates');
ANALYZE deleted;

-- Host prototypes have flag 2. A discovered host is a part of something else if its prototype went too.
WITH hosts AS (
    SELECT id, content->>'host' AS name, is_there, id IN (
        SELECT own.referred FROM refs own JOIN keys own_key USING (key)
            JOIN refs origin USING (id) JOIN keys origin_key ON origin_key.key = origin.key
            JOIN deleted prototype ON prototype.id = origin.referred AND prototype.state = 'deleted'
        WHERE own_key.child = 'host_discovery' AND own_key.columns = '{hostid}' AND own.referred IS NOT NULL
            AND origin_key.columns = '{parent_hostid}') AS is_part
    FROM deleted WHERE relname = 'hosts' AND state = 'deleted' AND (content->>'flags')::int & 2 = 0
)
SELECT to_jsonb(one) FROM (
    SELECT id, name, NULL, is_there, is_part FROM hosts
    UNION ALL SELECT id, host.host::text, template.host::text, is_there, FALSE
    FROM deleted JOIN :"schema".hosts host ON host.hostid::text = content->>'hostid'
        JOIN :"schema".hosts template ON template.hostid::text = content->>'templateid'
    WHERE relname = 'hosts_templates' AND NOT EXISTS (SELECT FROM hosts WHERE NOT is_part) AND NOT EXISTS (
        SELECT FROM refs JOIN deleted whole ON whole.id = referred WHERE refs.id = deleted.id AND state = 'deleted')
) one ("Id", "Name", "Template", "IsThere", "IsPart");
