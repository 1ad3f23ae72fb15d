-- Parts for run-parts.sql: changes to Zabbix's tables before they serve. Each returns the number of its rows.
-- zabbixdr.given says which are wanted: Alerts, Housekeeper, Nodes, Traps. The last takes its TrapPosition.
SELECT name, format('WITH changed AS (%s RETURNING 1) SELECT count(*) FROM changed', statement)
FROM (VALUES
    -- An escalation that is deleted sends nothing. One that Zabbix cancels would send a notice.
    ('Alerts', 'Escalations', $$DELETE FROM escalations$$),
    ('Alerts', 'Alerts', $$UPDATE alerts SET status = 2, error = 'Held back by a point-in-time recovery.'
        WHERE status IN (0, 3)$$),
    -- Remote commands for proxies, and updates of problems, which would start escalations. Status 4 is "expired".
    ('Alerts', 'Tasks', $$UPDATE task SET status = 4 WHERE type IN (2, 4) AND status IN (1, 2)$$),
    -- The housekeeper also leaves its queue alone for a table whose housekeeping is off. From 7.4 on, each
    -- setting is a row.
    ('Housekeeper', 'Housekeeper', CASE WHEN NOT EXISTS (
        SELECT FROM pg_attribute WHERE attrelid = to_regclass('config') AND attname = 'hk_history_mode')
        THEN $$UPDATE settings SET value_int = 0 WHERE name ~ '^hk_(history|trends|events|services|audit)_mode\Z'$$
        ELSE $$UPDATE config SET hk_history_mode = 0, hk_trends_mode = 0, hk_events_mode = 0, hk_services_mode = 0,
            hk_audit_mode = 0$$ END),
    -- The server reads its file of SNMP traps from this position, and gives each trap the present time.
    ('Traps', 'Traps', CASE WHEN EXISTS (
        SELECT FROM pg_attribute WHERE attrelid = to_regclass('globalvars') AND attname = 'snmp_lastsize')
        THEN $$INSERT INTO globalvars (globalvarid, snmp_lastsize)
            VALUES (1, (current_setting('zabbixdr.given')::json #>> '{TrapPosition,snmp_lastsize}')::numeric)
            ON CONFLICT (globalvarid) DO UPDATE SET snmp_lastsize = excluded.snmp_lastsize$$
        ELSE $$INSERT INTO globalvars (name, value)
            SELECT * FROM json_each_text(current_setting('zabbixdr.given')::json -> 'TrapPosition')
            ON CONFLICT (name) DO UPDATE SET value = excluded.value$$ END),
    -- A server does not start while its own row says that it runs (ha_check_cluster_config). Status 1 is "stopped".
    ('Nodes', 'Nodes', $$UPDATE ha_node SET status = 1 WHERE status IN (0, 3)$$)
) parts (wish, name, statement)
WHERE (current_setting('zabbixdr.given')::json ->> wish)::boolean
