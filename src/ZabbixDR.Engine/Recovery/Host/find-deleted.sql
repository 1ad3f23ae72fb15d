-- Collects the rows that a transaction deleted, changed or locked, in the view "exported". It follows find-rows.sql, in
-- a copy that was recovered to just before the transaction's commit.
-- Variable of psql: is_whole, whether the rows after the commit are known too (pair-rows.sql).

-- A row was not deleted if one that stayed refers to it. But Zabbix empties some references before it deletes.
\if :is_whole
\else
SELECT format(
    'UPDATE found SET state = ''changed'' FROM %s parent WHERE found.relname = %L AND parent.ctid = found.place '
        || 'AND EXISTS (SELECT FROM ONLY %s child WHERE %s AND NOT EXISTS (SELECT FROM found too '
        || 'WHERE too.relname = %L AND too.place = child.ctid AND too.state = ''deleted''))',
    confrelid::regclass, parent.relname, conrelid::regclass,
    string_agg(format('child.%I = parent.%I', own.attname, other.attname), ' AND '), child.relname)
FROM pg_constraint JOIN tables child ON child.oid = conrelid JOIN tables parent ON parent.oid = confrelid
    CROSS JOIN LATERAL unnest(conkey, confkey) pair (conkey, confkey)
    JOIN pg_attribute own ON own.attrelid = conrelid AND own.attnum = pair.conkey
    JOIN pg_attribute other ON other.attrelid = confrelid AND other.attnum = pair.confkey
WHERE contype = 'f' AND confdeltype NOT IN ('n', 'd') AND parent.relname IN (SELECT relname FROM found)
    AND own.attname NOT IN ('valuemapid', 'ymin_itemid', 'ymax_itemid')
    AND NOT (own.attname = 'templateid' AND conrelid = confrelid)
    AND NOT (own.attname = 'itemid' AND child.relname = 'sysmaps_links')
GROUP BY pg_constraint.oid, parent.relname, parent.number, child.relname ORDER BY parent.number DESC \gexec
\endif

-- The groups of the hosts, since they may have been deleted later.
UPDATE found SET state = 'group' WHERE relname = 'hstgrp' AND state = 'changed';
INSERT INTO found (relname, place, state, content)
SELECT 'hstgrp', one.ctid, 'group', to_jsonb(one.*) FROM :"schema".hstgrp one
WHERE groupid IN (SELECT (content->>'groupid')::bigint FROM found WHERE relname IN ('hosts_groups', 'group_prototype'))
    AND one.ctid NOT IN (SELECT place FROM found WHERE relname = 'hstgrp');

-- So may their proxies. Zabbix 6.0 keeps these in hosts.
SELECT format(
    'UPDATE found SET content = content || jsonb_build_object(''proxy name'', proxy.%I) FROM %s proxy '
        || 'WHERE relname = ''hosts'' AND content->%L = to_jsonb(proxy.%I)', name, relation, own, key)
FROM (VALUES
    ('proxyid', 'proxy', 'proxyid', 'name'), ('proxy_groupid', 'proxy_group', 'proxy_groupid', 'name'),
    ('proxy_hostid', 'hosts', 'hostid', 'host')
) known (own, parent, key, name), to_regclass(format('%I.%I', :'schema', parent)) relation
WHERE relation IS NOT NULL \gexec

-- What no foreign key tells: an inherited object needs the link between its host and the host of its original.
SELECT attname AS rule FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = conkey[1]
WHERE conrelid = format('%I.host_discovery', :'schema')::regclass
    AND confrelid = format('%I.items', :'schema')::regclass \gset
CREATE TEMP VIEW owners (relname, objectid, hostid) AS
SELECT 'items'::text, itemid, hostid FROM :"schema".items
UNION ALL SELECT 'httptest', httptestid, hostid FROM :"schema".httptest
UNION ALL SELECT 'triggers', triggerid, hostid FROM :"schema".functions JOIN :"schema".items USING (itemid)
UNION ALL SELECT 'graphs', graphid, hostid FROM :"schema".graphs_items JOIN :"schema".items USING (itemid)
UNION ALL SELECT 'hosts', prototype.hostid, items.hostid
    FROM :"schema".host_discovery prototype JOIN :"schema".items ON itemid = prototype.:"rule"
UNION ALL SELECT 'group_prototype', group_prototypeid, items.hostid
    FROM :"schema".group_prototype JOIN :"schema".host_discovery prototype USING (hostid)
        JOIN :"schema".items ON itemid = prototype.:"rule";
CREATE TEMP TABLE objects AS
SELECT id, relname, (content->>key)::bigint AS objectid, (content->>'templateid')::bigint AS templateid
FROM found JOIN (VALUES
    ('items', 'itemid'), ('httptest', 'httptestid'), ('triggers', 'triggerid'), ('graphs', 'graphid'),
    ('hosts', 'hostid'), ('group_prototype', 'group_prototypeid')) keys (relname, key) USING (relname);
CREATE TEMP TABLE links AS
SELECT id, (content->>'hostid')::bigint AS hostid, (content->>'templateid')::bigint AS templateid
FROM found WHERE relname = 'hosts_templates' AND content->'hostid' NOT IN (
    SELECT content->'hostid' FROM found WHERE relname = 'hosts' AND state = 'deleted');
ANALYZE objects, links;
CREATE TEMP TABLE needs AS
SELECT objects.id, links.id AS needed
FROM objects JOIN owners own USING (relname, objectid)
    JOIN owners original ON original.relname = objects.relname AND original.objectid = objects.templateid
    JOIN links ON links.hostid = own.hostid AND links.templateid = original.hostid
WHERE EXISTS (TABLE links)

-- A discovered item loses its value map together with its prototype.
UNION SELECT item.id, prototype.id
FROM objects item JOIN :"schema".item_discovery ON itemid = item.objectid
    JOIN objects prototype ON prototype.objectid = parent_itemid
WHERE item.relname = 'items' AND prototype.relname = 'items';

CREATE TEMP VIEW exported AS
SELECT id, number, relname, state, needs, content
FROM found JOIN tables USING (relname)
    LEFT JOIN (SELECT id, array_agg(needed) AS needs FROM needs GROUP BY id) known USING (id);
