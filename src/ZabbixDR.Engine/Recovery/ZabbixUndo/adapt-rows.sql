-- Part of examine-deleted.sql: adapts the content of the old rows to the database of now.

-- Columns that are new since get their default if it is a constant: a superuser must not compute the owner's defaults.
-- Zabbix finds out itself whether a host is in maintenance.
UPDATE deleted SET content = constants || CASE deleted.relname
    WHEN 'hosts' THEN content - '{maintenanceid, maintenance_status, maintenance_type, maintenance_from}'::text[]
    ELSE content END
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
UNION ALL
SELECT id, relname, content->>'group_prototypeid', min(now.group_prototypeid)
FROM deleted JOIN :"schema".group_prototype now ON now.hostid::text = content->>'hostid' AND now.name = content->>'name'
WHERE relname = 'group_prototype' AND now.name <> ''
    AND content->>'group_prototypeid' NOT IN (SELECT group_prototypeid::text FROM :"schema".group_prototype)
    AND now.group_prototypeid::text NOT IN (
        SELECT key->>'group_prototypeid' FROM inserted WHERE relname = 'group_prototype')
GROUP BY id, relname, content;

-- The rows that refer to such a group now refer to its twin.
UPDATE deleted SET content = content || patch FROM (
    SELECT deleted.id, jsonb_object_agg(columns[1], new) AS patch
    FROM twins JOIN keys ON parent = twins.relname
        JOIN deleted ON deleted.relname = child AND content->>columns[1] = old AND content @> applies
    GROUP BY deleted.id
) patches WHERE patches.id = deleted.id;

-- A proxy or a proxy group with the same name takes the place of the old one too.
-- In Zabbix 6.0, a proxy is a host with status 5 or 6.
SELECT format(
    'UPDATE deleted SET content = content || jsonb_build_object(%1$L, now.%2$I, ''proxy is new'', TRUE) FROM %3$s now '
        || 'WHERE relname = ''hosts'' AND %4$s = content->>''proxy name'' '
        || 'AND content->>%1$L IS NOT NULL AND content->>%1$L NOT IN (SELECT %2$I::text FROM %3$s)',
    columns[1], targets[1], target::regclass,
    CASE parent WHEN 'hosts' THEN 'now.status IN (5, 6) AND now.host' ELSE 'now.name' END)
FROM keys WHERE child = 'hosts' AND columns <@ '{proxyid, proxy_groupid, proxy_hostid}' \gexec
