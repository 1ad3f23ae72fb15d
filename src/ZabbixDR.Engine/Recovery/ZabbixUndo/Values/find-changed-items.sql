-- Sets psql's variable items to the items among the rows of find-rows.sql.
-- Variables of psql: schema, Zabbix's schema; hosts, an array of the hosts and templates that count, or an empty one.
WITH RECURSIVE edges (parent, child) AS (
    SELECT templateid, hostid FROM :"schema".hosts_templates
    UNION ALL SELECT items.hostid, discovered.hostid
    FROM :"schema".host_discovery discovered
        JOIN :"schema".host_discovery prototype ON prototype.hostid = discovered.parent_hostid
        JOIN :"schema".items
            ON itemid = coalesce(to_jsonb(prototype.*)->>'parent_itemid', to_jsonb(prototype.*)->>'lldruleid')::bigint
), named (hostid) AS (
    SELECT unnest(:'hosts'::bigint[]) UNION SELECT child FROM named JOIN edges ON parent = hostid
)
SELECT ARRAY(
    SELECT (content->>'itemid')::bigint FROM (:found) found
    WHERE relname = 'items' AND (:'hosts' = '{}' OR content->'hostid' IN (SELECT to_jsonb(hostid) FROM named))
) AS items \gset
