-- Adds templates, 200 hosts for each, and the host "switch", as Zabbix 7.0 would store them. Through the API, that
-- would take hours. A host has 50 items and 5 triggers, with a tag each. Variable of psql: hosts.
SET session_replication_role = replica;
SET work_mem = '256MB';

-- Each has its own number, and that of its template.
CREATE TEMP TABLE new_hosts AS
SELECT 100000 + n AS hostid, format('template-%s', n) AS host, NULL::int AS template, 50 AS items
FROM generate_series(1, :hosts / 200) n
UNION ALL SELECT 101000 + n, format('host-%s', lpad(n::text, 5, '0')), 100001 + (n - 1) / 200, 50
FROM generate_series(1, :hosts) n
UNION ALL SELECT 101000, 'switch', NULL, :hosts / 2;
CREATE TEMP VIEW monitored AS SELECT * FROM new_hosts WHERE hostid >= 101000;

-- The switch has room for its items above the others.
CREATE TEMP TABLE new_items AS
SELECT CASE host WHEN 'switch' THEN 121001::bigint ELSE hostid END * 100 + n AS itemid, hostid, n,
    template * 100::bigint + n AS templateid, hostid >= 101000 AS is_monitored
FROM new_hosts, generate_series(1, items) n ORDER BY 1;
CREATE TEMP VIEW new_triggers AS SELECT * FROM new_items WHERE n % 10 = 0;

INSERT INTO hosts (hostid, host, name, name_upper, status, uuid)
SELECT hostid, host, host, upper(host), CASE WHEN hostid < 101000 THEN 3 ELSE 0 END,
    CASE WHEN hostid < 101000 THEN replace(gen_random_uuid()::text, '-', '') ELSE '' END
FROM new_hosts;
INSERT INTO host_rtdata (hostid) SELECT hostid FROM monitored;
INSERT INTO hosts_templates (hosttemplateid, hostid, templateid)
SELECT hostid, hostid, template FROM monitored WHERE template IS NOT NULL;
INSERT INTO host_tag (hosttagid, hostid, tag, value) SELECT hostid, hostid, 'rack', hostid % 500 FROM new_hosts;

-- The groups are "Templates" and "Linux servers". Zabbix finds the rights by the set of a host's groups.
INSERT INTO hosts_groups (hostgroupid, hostid, groupid)
SELECT hostid, hostid, CASE WHEN hostid < 101000 THEN 1 ELSE 2 END FROM new_hosts;
WITH sets AS (
    INSERT INTO hgset SELECT 1000 + n, encode(sha256(n::text::bytea), 'hex') FROM generate_series(1, 2) n
    WHERE encode(sha256(n::text::bytea), 'hex') NOT IN (SELECT hash FROM hgset) RETURNING hgsetid
)
INSERT INTO hgset_group SELECT hgsetid, hgsetid - 1000 FROM sets;
INSERT INTO host_hgset
SELECT hostid, hgsetid FROM hosts_groups JOIN hgset ON hash = encode(sha256(groupid::text::bytea), 'hex')
WHERE hostid IN (SELECT hostid FROM new_hosts);

-- Trapper items, since no agent answers.
INSERT INTO items (itemid, hostid, templateid, type, value_type, delay, name, key_, description, uuid)
SELECT itemid, hostid, templateid, 2, 3, '0', format('Traffic of port %s', n), format('port.traffic[%s]', n),
    'The bytes that the port has received since the last value.',
    CASE WHEN is_monitored THEN '' ELSE replace(gen_random_uuid()::text, '-', '') END
FROM new_items;
INSERT INTO item_rtdata (itemid) SELECT itemid FROM new_items WHERE is_monitored;
INSERT INTO item_rtname
SELECT itemid, format('Traffic of port %s', n), format('TRAFFIC OF PORT %s', n) FROM new_items WHERE is_monitored;
INSERT INTO item_tag (itemtagid, itemid, tag, value) SELECT itemid, itemid, 'component', 'network' FROM new_items;

INSERT INTO triggers (triggerid, templateid, expression, description, priority, uuid)
SELECT itemid, templateid, format('{%s}>1000000', itemid), format('Port %s is busy', n), 2,
    CASE WHEN is_monitored THEN '' ELSE replace(gen_random_uuid()::text, '-', '') END
FROM new_triggers;
INSERT INTO functions (functionid, itemid, triggerid, name, parameter)
SELECT itemid, itemid, itemid, 'last', '$' FROM new_triggers;
INSERT INTO trigger_tag (triggertagid, triggerid, tag, value) SELECT itemid, itemid, 'scope', 'capacity'
FROM new_triggers;

-- Zabbix then counts on from the highest id of each table.
DELETE FROM ids;
