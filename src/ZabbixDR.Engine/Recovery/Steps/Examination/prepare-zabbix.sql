-- Parts for run-parts.sql: changes to Zabbix's tables before they serve. Each returns the number of its rows.
-- zabbixdr.given has the properties of Holdbacks, and Nodes and TrapPosition. A part runs if its property is set.
-- In its statement, @given stands for that property, and @ids for its elements.
SELECT name, format('WITH changed AS (%s RETURNING 1) SELECT count(*) FROM changed', replace(replace(
    statement, '@ids', '(SELECT value::bigint FROM jsonb_array_elements_text(@given))'),
    '@given', format($$(current_setting('zabbixdr.given')::jsonb -> %L)$$, wish)))
FROM (VALUES
    -- An escalation that is deleted sends nothing. One that Zabbix cancels would send a notice.
    ('AllAlerts', 'Escalations', $$DELETE FROM escalations$$),
    ('EndedEscalations', 'Escalations', $$DELETE FROM escalations WHERE escalationid IN @ids$$),
    ('AdvancedEscalations', 'Steps', $$UPDATE escalations SET esc_step = "Step", nextcheck = "Next", status = "Status"
        FROM jsonb_to_recordset(@given) later ("Id" bigint, "Step" int, "Next" int, "Status" int)
        WHERE escalationid = "Id"$$),
    ('AllAlerts', 'Alerts', $$UPDATE alerts SET status = 2, error = 'Held back by a point-in-time recovery.'
        WHERE status IN (0, 3)$$),
    ('HeldAlerts', 'Alerts', $$UPDATE alerts SET status = 2, error = 'Held back by a point-in-time recovery.'
        WHERE status IN (0, 3) AND alertid IN @ids$$),
    -- Remote commands for proxies, and updates of problems, which would start escalations. Status 4 is "expired".
    ('AllAlerts', 'Tasks', $$UPDATE task SET status = 4 WHERE type IN (2, 4) AND status IN (1, 2)$$),
    ('ExpiredTasks', 'Tasks', $$UPDATE task SET status = 4 WHERE taskid IN @ids$$),
    ('KeptSessions', 'Sessions', $$DELETE FROM sessions
        WHERE left(encode(sha256(convert_to(sessionid, 'UTF8')), 'hex'), 16) NOT IN (
            SELECT jsonb_array_elements_text(@given))$$),
    -- Only a group can disable a user. This one has no rights, so the users' calculated permissions stay valid.
    ('DisabledUsers', 'Group', $$INSERT INTO usrgrp (usrgrpid, name, users_status)
        SELECT 1 + greatest(0, max(usrgrpid), (SELECT max(nextid) FROM ids WHERE table_name = 'usrgrp')),
            'Disabled by a recovery', 1
        FROM usrgrp ON CONFLICT (name) DO UPDATE SET users_status = 1$$),
    ('DisabledUsers', 'Users', $$INSERT INTO users_groups (id, usrgrpid, userid)
        SELECT row_number() OVER () + greatest(0, (SELECT max(id) FROM users_groups),
            (SELECT max(nextid) FROM ids WHERE table_name = 'users_groups')), usrgrpid, userid
        FROM usrgrp, users WHERE usrgrp.name = 'Disabled by a recovery' AND userid IN @ids
        ON CONFLICT (usrgrpid, userid) DO NOTHING$$),
    ('DisabledUsers', 'Ids', $$UPDATE ids SET nextid = greatest(nextid, CASE table_name
            WHEN 'usrgrp' THEN (SELECT max(usrgrpid) FROM usrgrp) ELSE (SELECT max(id) FROM users_groups) END)
        WHERE table_name IN ('usrgrp', 'users_groups')$$),
    -- No hash begins with this character.
    ('LockedPasswords', 'Passwords', $$UPDATE users SET passwd = '!locked by a recovery' WHERE userid IN @ids$$),
    ('CurrentPasswords', 'Admin', $$UPDATE users SET passwd = "Hash"
        FROM jsonb_to_recordset(@given) later ("Id" bigint, "Hash" text) WHERE userid = "Id"$$),
    ('DisabledTokens', 'Tokens', $$UPDATE token SET status = 1 WHERE tokenid IN @ids$$),
    ('RemovedFactors', 'Factors', $$DELETE FROM mfa_totp_secret WHERE mfa_totp_secretid IN @ids$$),
    -- The housekeeper also leaves its queue alone for a table whose housekeeping is off. From 7.4 on, each
    -- setting is a row.
    ('Housekeeper', 'Housekeeper', CASE WHEN NOT EXISTS (
        SELECT FROM pg_attribute WHERE attrelid = to_regclass('config') AND attname = 'hk_history_mode')
        THEN $$UPDATE settings SET value_int = 0 WHERE @given ? substring(name, '^hk_(\w+)_mode\Z')$$
        ELSE 'UPDATE config SET ' || (SELECT string_agg(format('%I = 0', 'hk_' || subject || '_mode'), ', ')
            FROM jsonb_array_elements_text(current_setting('zabbixdr.given')::jsonb -> 'Housekeeper') subject) END),
    -- The server reads its file of SNMP traps from this position, and gives each trap the present time.
    ('TrapPosition', 'Traps', CASE WHEN EXISTS (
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
WHERE current_setting('zabbixdr.given')::jsonb -> wish NOT IN ('null', 'false')
    AND (current_setting('zabbixdr.given')::jsonb -> wish <> '[]' OR wish = 'KeptSessions')
