-- Prepares a drill's copy for a Zabbix server, as Zabbix's own role. Zabbix refuses an upgrade while another server
-- seems to run, and the copy of a recent backup says so. No action, escalation or waiting alert may run.
DELETE FROM ha_node;
DELETE FROM escalations;
UPDATE actions SET status = 1;
UPDATE media_type SET status = 1;
UPDATE alerts SET status = 2 WHERE status IN (0, 3);
-- The server measures its internal items without a network. With a short interval, they soon show that it stores
-- values. The column of a host's proxy has another name in each version. Prints the ids of these items.
WITH sample AS (
    UPDATE items SET delay = '2s' WHERE itemid IN (
        SELECT itemid FROM items item JOIN hosts host USING (hostid) JOIN item_rtdata rtdata USING (itemid)
        WHERE item.type = 5 AND item.status = 0 AND rtdata.state = 0 AND item.value_type IN (0, 3)
            AND item.history NOT IN ('0', '0d') AND host.status = 0 AND host.maintenance_status = 0
            AND NOT jsonb_strip_nulls(to_jsonb(host)) ?| '{proxy_hostid, proxyid, proxy_groupid}'
        ORDER BY itemid LIMIT 30)
    RETURNING itemid)
SELECT string_agg(itemid::text, ',') FROM sample;
