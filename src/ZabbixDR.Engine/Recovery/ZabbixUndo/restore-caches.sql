-- Calculates the templates of the restored hosts and items, and of all that inherit from them. Zabbix 8.0 keeps them,
-- and finds inherited tags by them: a row for the host itself, and one for each template above it (dbupgrade_7050.c).
\if :has_template_caches
SELECT json_agg(format('%I.%I', :'schema', name)) AS tables,
    string_agg(format('%I.%I', :'schema', name), ', ') AS locked
FROM unnest(ARRAY['host_template_cache', 'item_template_cache']) name \gset
LOCK TABLE :locked IN SHARE ROW EXCLUSIVE MODE;
@refuse-functions@

INSERT INTO heirs
WITH RECURSIVE below (hostid) AS (
    SELECT (content->>'hostid')::bigint FROM restored WHERE relname IN ('hosts', 'hosts_templates')
    UNION SELECT link.hostid FROM below JOIN :"schema".hosts_templates link ON link.templateid = below.hostid
)
TABLE below;
DELETE FROM :"schema".host_template_cache WHERE hostid IN (TABLE heirs);
WITH RECURSIVE above (hostid, link_hostid) AS (
    SELECT hostid, hostid FROM heirs JOIN :"schema".hosts USING (hostid)
    UNION SELECT above.hostid, templateid FROM above JOIN :"schema".hosts_templates link ON link.hostid = link_hostid
)
INSERT INTO :"schema".host_template_cache
SELECT row.* FROM above, jsonb_populate_record(NULL:: :"schema".host_template_cache, to_jsonb(above)) row;

INSERT INTO inherited
WITH RECURSIVE below (itemid) AS (
    SELECT (content->>'itemid')::bigint FROM restored WHERE relname = 'items'
    UNION SELECT items.itemid FROM below JOIN :"schema".items ON templateid = below.itemid
)
TABLE below;
DELETE FROM :"schema".item_template_cache WHERE itemid IN (TABLE inherited);

-- Discovery rules (flag 1) have no tags. What was discovered (flag 4) has the templates of its prototype.
WITH RECURSIVE above (itemid, link_hostid, originid, templateid, flags) AS (
    SELECT itemid, hostid, itemid, templateid, flags FROM inherited JOIN :"schema".items USING (itemid)
    WHERE flags & 1 = 0
    UNION SELECT above.itemid, original.hostid, original.itemid, original.templateid, original.flags
    FROM above LEFT JOIN :"schema".item_discovery link ON link.itemid = originid AND above.flags & 4 = 4
        JOIN :"schema".items original ON original.itemid = coalesce(above.templateid, link.parent_itemid)
)
INSERT INTO :"schema".item_template_cache
SELECT row.* FROM (SELECT DISTINCT itemid, link_hostid FROM above) pair,
    jsonb_populate_record(NULL:: :"schema".item_template_cache, to_jsonb(pair)) row;
\endif
