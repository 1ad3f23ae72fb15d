-- Parts for run-parts.sql: the properties of ZabbixSurvey. The numbers are those of Zabbix's include/zbxcommon.h,
-- zbxdbhigh.h and zbxtasks.h, and are the same from 6.0 to 8.0. No statement reads values or events.
SELECT name, format(
    $$SELECT coalesce(json_agg(json_build_object('Id', id, 'Name', name,
        'State', left(encode(sha256(convert_to(state, 'UTF8')), 'hex'), 12))), '[]')
      FROM (%s) _ (id, name, state)$$, query)
FROM (VALUES
    ('Hosts', $$SELECT hostid, host, NULL FROM hosts WHERE status IN (0, 1) AND flags = 0$$),
    ('DiscoveredHosts', $$SELECT hostid, host, NULL FROM hosts WHERE status IN (0, 1) AND flags = 4$$),
    ('Templates', $$SELECT hostid, host, NULL FROM hosts WHERE status = 3 AND flags = 0$$),
    ('Proxies', CASE WHEN to_regclass('proxy') IS NULL
        THEN $$SELECT hostid, host, NULL FROM hosts WHERE status IN (5, 6)$$
        ELSE $$SELECT proxyid, name, NULL FROM proxy$$ END),
    ('Users', $$SELECT userid, username, concat_ws(' ', passwd, roleid, ARRAY(
        SELECT (usrgrpid, users_status) FROM users_groups JOIN usrgrp USING (usrgrpid) WHERE userid = users.userid
        ORDER BY usrgrpid)) FROM users$$),
    ('Tokens', $$SELECT tokenid, name, token FROM token
        WHERE status = 0 AND token IS NOT NULL AND (expires_at = 0 OR expires_at > extract(epoch FROM now()))$$),
    ('Maintenances', $$SELECT maintenanceid, name, NULL FROM maintenances
        WHERE active_till > extract(epoch FROM now())$$),
    ('Problems', $$SELECT eventid, concat_ws(': ', (
            SELECT min(host) FROM functions JOIN items USING (itemid) JOIN hosts USING (hostid)
            WHERE triggerid = objectid), CASE WHEN length(name) > 100 THEN left(name, 97) || '...' ELSE name END), NULL
        FROM problem WHERE source = 0 AND r_eventid IS NULL$$),
    ('Expired', $$SELECT hostid, hosts.host, NULL FROM hosts JOIN host_discovery USING (hostid)
        WHERE ts_delete BETWEEN 1 AND extract(epoch FROM now())::int
        UNION ALL SELECT hostid, format('items of %s (%s)', host, count(*)), NULL
        FROM item_discovery JOIN items USING (itemid) JOIN hosts USING (hostid)
        WHERE ts_delete BETWEEN 1 AND extract(epoch FROM now())::int GROUP BY hostid, host$$)
) lists (name, query)
UNION ALL VALUES
    ('Version', $$SELECT mandatory FROM dbversion$$),
    ('LastRecordSets', $$SELECT coalesce(json_agg(DISTINCT recordsetid), '[]') FROM auditlog
        WHERE pg_is_in_recovery() AND clock >= extract(epoch FROM pg_last_xact_replay_timestamp())::int - 301$$),
    -- The snapshot of a server in recovery does not list the running transactions.
    ('Lost', $$SELECT json_build_object('First', horizon & 4294967295, 'Earlier', ARRAY(
            SELECT number & 4294967295
            FROM generate_series(greatest(txid_snapshot_xmin(seen), horizon - 1000000), horizon - 1) number
            WHERE txid_status(number) = 'in progress'))
        FROM txid_current_snapshot() seen, txid_snapshot_xmax(seen) horizon WHERE pg_is_in_recovery()$$),
    ('Escalations', $$SELECT count(*) FROM escalations$$),
    ('Alerts', $$SELECT count(*) FROM alerts WHERE status IN (0, 3) AND alerttype = 0$$),
    ('Commands', $$SELECT count(*) FROM task WHERE type = 2 AND status IN (1, 2)$$),
    ('Updates', $$SELECT count(*) FROM task WHERE type = 4 AND status IN (1, 2)$$),
    -- 6.0 has a column for the one variable, and 7.0 a row for each.
    ('TrapPosition', $$SELECT json_object_agg(variable, coalesce(fields ->> 'value', fields ->> variable))
        FROM globalvars vars, to_jsonb(vars) fields, coalesce(fields ->> 'name', 'snmp_lastsize') variable
        WHERE variable LIKE 'snmp%'$$),
    ('Deletions', $$SELECT count(*) FROM housekeeper$$),
    -- From 7.4 on, each setting is a row. Its type is 2 for a number.
    ('Periods', format($$SELECT json_agg(subject || ' ' || CASE WHEN hk ->> override = '0'
            THEN 'by item' ELSE hk ->> period END ORDER BY number)
        FROM (%s) settings (hk), (VALUES
            (1, 'history', 'hk_history', 'hk_history_global'), (2, 'trends', 'hk_trends', 'hk_trends_global'),
            (3, 'events', 'hk_events_trigger', NULL), (4, 'services', 'hk_services', NULL),
            (5, 'audit', 'hk_audit', NULL)) _ (number, subject, period, override)
        WHERE hk ->> ('hk_' || subject || '_mode') = '1'$$, CASE WHEN EXISTS (
            SELECT FROM pg_attribute WHERE attrelid = to_regclass('config') AND attname = 'hk_history_mode')
        THEN $$SELECT to_jsonb(config) FROM config$$
        ELSE $$SELECT jsonb_object_agg(name, CASE type WHEN 2 THEN value_int::text ELSE value_str END)
            FROM settings$$ END)),
    ('WithoutPartition', $$SELECT json_agg(relname) FROM pg_class own
        JOIN pg_partitioned_table ON partrelid = own.oid AND partstrat = 'r' AND partnatts = 1 AND partdefid = 0
        JOIN pg_attribute ON attrelid = own.oid AND attnum = partattrs[0] AND attname = 'clock'
        WHERE relnamespace = current_setting('zabbixdr.schema')::oid AND NOT relispartition AND NOT EXISTS (
            SELECT FROM pg_inherits JOIN pg_class part ON part.oid = inhrelid, pg_get_expr(part.relpartbound, 0) bound
            WHERE inhparent = own.oid AND numrange(substring(bound FROM 'FROM \(''?(\d+)')::numeric,
                substring(bound FROM 'TO \(''?(\d+)')::numeric) @> extract(epoch FROM now())::numeric)$$)
