-- Prints the rows that a transaction deleted, changed or locked. It follows find-rows.sql, in a copy that was recovered
-- to just before the transaction's commit.
-- Variables of psql: schema, Zabbix's schema; is_whole, whether the rows after the commit are read too.

-- A row was not deleted if one that stayed refers to it. But Zabbix empties some references before it deletes.
SELECT set_config('zabbixdr.deleted', :'places', FALSE) IS NULL AS ignored \gset
\if :is_whole
\else
SELECT format($$DO %L$$, format(
    $$DECLARE deleted jsonb := current_setting('zabbixdr.deleted'); BEGIN
        PERFORM set_config('zabbixdr.deleted', (deleted || jsonb_build_object('%1$s', ARRAY(
            SELECT ctid FROM ONLY %2$s parent WHERE ctid = ANY ((deleted->>'%1$s')::tid[]) AND NOT EXISTS (
                SELECT FROM ONLY %4$s child WHERE %5$s AND child.ctid NOT IN (SELECT unnest((deleted->>'%3$s')::tid[])))
        )::text))::text, FALSE); END$$,
    confrelid, confrelid::regclass, conrelid, conrelid::regclass,
    string_agg(format('child.%I = parent.%I', own.attname, other.attname), ' AND ')))
FROM pg_constraint JOIN (:tables) child ON child.oid = conrelid JOIN (:tables) parent ON parent.oid = confrelid
    CROSS JOIN LATERAL unnest(conkey, confkey) pair (conkey, confkey)
    JOIN pg_attribute own ON own.attrelid = conrelid AND own.attnum = pair.conkey
    JOIN pg_attribute other ON other.attrelid = confrelid AND other.attnum = pair.confkey
WHERE contype = 'f' AND confdeltype NOT IN ('n', 'd') AND :'places'::jsonb ? confrelid::text
    AND own.attname NOT IN ('valuemapid', 'ymin_itemid', 'ymax_itemid')
    AND NOT (own.attname = 'templateid' AND conrelid = confrelid)
    AND NOT (own.attname = 'itemid' AND child.relname = 'sysmaps_links')
GROUP BY pg_constraint.oid, confrelid, conrelid, parent.number HAVING pg_relation_size(conrelid) > 0
ORDER BY parent.number DESC \gexec
\endif

-- The proxy of a host may have been deleted later. Zabbix 6.0 keeps proxies in hosts.
SELECT string_agg(format('(SELECT %I::text FROM %s WHERE %I = (content->>%L)::bigint)', name, relation, key, own), ', ')
    AS proxy
FROM (VALUES
    ('proxy_groupid', 'proxy_group', 'proxy_groupid', 'name'), ('proxyid', 'proxy', 'proxyid', 'name'),
    ('proxy_hostid', 'hosts', 'hostid', 'host')
) known (own, parent, key, name), to_regclass(format('%I.%I', :'schema', parent)) relation
WHERE relation IS NOT NULL \gset

SELECT attname AS rule FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = conkey[1]
WHERE conrelid = format('%I.host_discovery', :'schema')::regclass
    AND confrelid = format('%I.items', :'schema')::regclass \gset

-- The planner has no statistics of these rows. It would compare each with each.
SET enable_nestloop = off;
COPY (
    WITH tables AS (:tables), touched AS MATERIALIZED (:found), gone AS MATERIALIZED (
        SELECT relname, unnest(value::tid[]) AS place
        FROM jsonb_each_text(current_setting('zabbixdr.deleted')::jsonb) JOIN tables ON oid = key::oid
    ), found AS MATERIALIZED (
        SELECT row_number() OVER () AS id, * FROM (
            SELECT relname, content, CASE
                WHEN gone.place IS NOT NULL THEN 'deleted' WHEN relname = 'hstgrp' THEN 'group' ELSE 'changed' END
            FROM touched LEFT JOIN gone USING (relname, place)

            -- The groups of the hosts, since they may have been deleted later.
            UNION ALL SELECT 'hstgrp', to_jsonb(one.*), 'group' FROM :"schema".hstgrp one
            WHERE one.ctid NOT IN (SELECT place FROM touched WHERE relname = 'hstgrp') AND groupid IN (
                SELECT (content->>'groupid')::bigint FROM touched WHERE relname IN ('hosts_groups', 'group_prototype'))
        ) old (relname, content, state)
    ), owners (relname, objectid, hostid) AS MATERIALIZED (
        SELECT 'items'::text, itemid, hostid FROM :"schema".items
        UNION ALL SELECT 'httptest', httptestid, hostid FROM :"schema".httptest
        UNION ALL SELECT 'triggers', triggerid, hostid FROM :"schema".functions JOIN :"schema".items USING (itemid)
        UNION ALL SELECT 'graphs', graphid, hostid FROM :"schema".graphs_items JOIN :"schema".items USING (itemid)
        UNION ALL SELECT 'hosts', prototype.hostid, items.hostid
            FROM :"schema".host_discovery prototype JOIN :"schema".items ON itemid = prototype.:"rule"
        UNION ALL SELECT 'group_prototype', group_prototypeid, items.hostid
            FROM :"schema".group_prototype JOIN :"schema".host_discovery prototype USING (hostid)
                JOIN :"schema".items ON itemid = prototype.:"rule"
    ), objects AS MATERIALIZED (
        SELECT id, relname, (content->>key)::bigint AS objectid, (content->>'templateid')::bigint AS templateid
        FROM found JOIN (VALUES
            ('items', 'itemid'), ('httptest', 'httptestid'), ('triggers', 'triggerid'), ('graphs', 'graphid'),
            ('hosts', 'hostid'), ('group_prototype', 'group_prototypeid')) keys (relname, key) USING (relname)
    ), links AS MATERIALIZED (
        SELECT id, (content->>'hostid')::bigint AS hostid, (content->>'templateid')::bigint AS templateid
        FROM found WHERE relname = 'hosts_templates' AND content->'hostid' NOT IN (
            SELECT content->'hostid' FROM found WHERE relname = 'hosts' AND state = 'deleted')
    ), origins AS MATERIALIZED (
        SELECT id, own.hostid, original.hostid AS templateid
        FROM (SELECT * FROM objects JOIN owners USING (relname, objectid) OFFSET 0) own
            JOIN owners original ON original.relname = own.relname AND original.objectid = own.templateid
    ), needs (id, needed) AS (
        -- What no foreign key tells: an inherited object needs the link between its host and the host of its original.
        SELECT origins.id, links.id FROM origins JOIN links USING (hostid, templateid) WHERE EXISTS (TABLE links)

        -- A discovered item loses its value map together with its prototype.
        UNION SELECT item.id, prototype.id
        FROM objects item JOIN :"schema".item_discovery ON itemid = item.objectid
            JOIN objects prototype ON prototype.objectid = parent_itemid
        WHERE item.relname = 'items' AND prototype.relname = 'items'
    )
    SELECT id, number, relname, state, needs, CASE relname
        WHEN 'hosts' THEN content || jsonb_strip_nulls(jsonb_build_object('proxy name', coalesce(:proxy)))
        ELSE content END
    FROM found JOIN tables USING (relname)
        LEFT JOIN (SELECT id, array_agg(needed) AS needs FROM needs GROUP BY id) known USING (id)
) TO STDOUT;
RESET enable_nestloop;
