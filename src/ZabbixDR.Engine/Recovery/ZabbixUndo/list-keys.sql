-- Part of examine-deleted.sql: fills "keys" with the keys of the tables that have rows to restore or to remove.
-- The kind of a key says what Zabbix does with a row when the row that it refers to is deleted.
--   cascade: deletes it. reset: empties the column. needed: refuses. own: it is the row's primary key.
--   axis: empties the column, and sets the column "mode" to 0. So for the item of a graph's axis, or of a map's link.
-- "applies" has what a row must contain for the key to count.
INSERT INTO keys
WITH declared AS (
    -- The primary and foreign keys of the tables. A primary key refers to its own table.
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
    -- The references that Zabbix follows, although its schema does not declare them.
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
SELECT *,
    CASE WHEN kind = 'axis' THEN
        CASE child WHEN 'graphs' THEN replace(columns[1], 'itemid', 'type') ELSE 'indicator_type' END
    END AS mode,
    -- The statement that finds out which targets of this key are in the database.
    format(
        'UPDATE refs SET is_there = EXISTS (SELECT FROM %1$s there, jsonb_populate_record(NULL::%1$s, refs.value) '
            || 'sought WHERE %2$s) WHERE key = %3$s',
        target::regclass,
        (SELECT string_agg(format('there.%1$I = sought.%1$I', name), ' AND ') FROM unnest(targets) name),
        key) AS lookup
FROM (SELECT row_number() OVER () AS key, * FROM known) numbered;

-- restore-deleted.sql keeps only the keys that it checks. A preview needs the others too.
INSERT INTO all_keys TABLE keys;
