-- Adds resolved problems and entries of the audit log, evenly over the year that ended yesterday. Then it divides
-- history and trends into partitions of a day each. Variables of psql: events, partitions.
SET session_replication_role = replica;
SELECT extract(epoch FROM now())::int - 86400 AS yesterday, extract(epoch FROM current_date)::int AS today,
    count(*) AS triggers
FROM triggers WHERE triggerid > 10100000 \gset

CREATE TEMP TABLE past AS
SELECT 1000000 + n AS id, :yesterday - (:events - n)::bigint * 365 * 86400 / :events AS clock, n % 2 AS value, triggerid
FROM generate_series(1, :events) n JOIN (
    SELECT triggerid, row_number() OVER () - 1 AS number FROM triggers WHERE triggerid > 10100000
) known ON number = (n - 1) / 2 % :triggers ORDER BY 1;
INSERT INTO events (eventid, objectid, clock, value, name, severity)
SELECT id, triggerid, clock, value, 'A port is busy', 2 * value FROM past;
INSERT INTO event_recovery (eventid, r_eventid) SELECT id, id + 1 FROM past WHERE value = 1;
INSERT INTO auditlog (auditid, userid, username, clock, ip, action, resourcetype, resourceid, resourcename, recordsetid,
    details)
SELECT 'c' || lpad(id::text, 24, '0'), 1, 'Admin', clock, '192.0.2.1', 1, 13, triggerid, 'A port is busy',
    'c' || lpad(id::text, 24, '0'), '{"trigger.priority":["update","2","3"]}'
FROM past;

-- Whoever partitions these tables drops partitions, and turns the housekeeper off for them.
UPDATE config SET hk_history_mode = 0, hk_trends_mode = 0;
CREATE TEMP TABLE divided AS SELECT name, :partitions * eighths / 8 AS days
FROM (VALUES ('history', 3), ('history_uint', 3), ('trends', 1), ('trends_uint', 1)) shares (name, eighths);
SELECT format('ALTER TABLE %1$s RENAME TO old_%1$s', name),
    format('ALTER INDEX %1$s_pkey RENAME TO old_%1$s_pkey', name),
    format('CREATE TABLE %1$s (LIKE old_%1$s INCLUDING ALL) PARTITION BY RANGE (clock)', name),
    format('ALTER TABLE %s OWNER TO zabbix', name)
FROM divided \gexec
GRANT SELECT ON divided TO zabbix;
SET ROLE zabbix;
SELECT format('CREATE TABLE %1$s_p%2$s PARTITION OF %1$s FOR VALUES FROM (%3$s) TO (%4$s)',
    name, to_char(to_timestamp(start), 'YYYYMMDD'), start, start + 86400)
FROM divided, generate_series(1, days) n, LATERAL (SELECT :today + (8 - n) * 86400) day (start) \gexec
RESET ROLE;
SELECT format('INSERT INTO %1$s TABLE old_%1$s', name), format('DROP TABLE old_%s', name) FROM divided \gexec

-- Each partition of integers gets a few values. Those of floats stay empty but for Zabbix's own.
INSERT INTO history_uint (itemid, clock, value, ns)
SELECT 10100100 + item, :yesterday - day * 86400, day, 0
FROM generate_series(1, 10) item, divided, generate_series(0, days - 10) day WHERE name = 'history_uint';
INSERT INTO trends_uint (itemid, clock, num, value_min, value_avg, value_max)
SELECT 10100100 + item, :today - day * 86400, 1, day, day, day
FROM generate_series(1, 10) item, divided, generate_series(1, days - 10) day WHERE name = 'trends_uint';
