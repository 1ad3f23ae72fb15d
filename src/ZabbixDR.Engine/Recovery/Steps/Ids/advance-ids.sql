-- Parts for run-parts.sql: Zabbix goes on after the ids in zabbixdr.given, an object of TABLE.COLUMN and id.
-- For events and alerts, the server ignores table ids and goes on from the highest row (zbx_db_get_maxid_num in
-- src/libs/zbxdbhigh/db.c). So each gets a row with that id. The event is an OK event of no trigger, which the
-- housekeeper keeps as long as any. The alert has failed (status 2), and is never sent.
-- A proxy group redirects an agent with the revision of its row in host_proxy. The agent ignores a revision below the
-- last one that it has seen (comms_check_redirect in src/libs/zbxcommshigh/commshigh.c), so each row gets the new one.
WITH given AS (
    SELECT split_part(key, '.', 1) AS name, split_part(key, '.', 2) AS field, value::bigint AS id
    FROM json_each_text(current_setting('zabbixdr.given')::json)
), parts (position, name, statement) AS (
    SELECT 1, name, format(
        'INSERT INTO ids (table_name, field_name, nextid) SELECT %L, %L, greatest(%s, max(%I)) FROM %I
         ON CONFLICT (table_name, field_name) DO UPDATE SET nextid = greatest(ids.nextid, excluded.nextid)',
        name, field, id, field, name)
    FROM given JOIN pg_attribute ON attrelid = to_regclass(quote_ident(name)) AND attname = field
    WHERE name NOT IN ('events', 'alerts')
    UNION ALL
    SELECT 2, name, format(
        $$INSERT INTO events (eventid, clock, name)
          SELECT %1$s, extract(epoch FROM now()), 'ZabbixDR: event ids go on from here after a recovery'
          WHERE NOT EXISTS (SELECT FROM events WHERE eventid >= %1$s)$$, id)
    FROM given WHERE name = 'events'
    UNION ALL
    SELECT 3, name, format(
        $$INSERT INTO alerts (alertid, actionid, eventid, clock, status, subject, error)
          SELECT %1$s, actionid, (SELECT max(eventid) FROM events), extract(epoch FROM now()), 2,
              'ZabbixDR: alert ids go on from here after a recovery', 'This is only a marker. Nothing was to be sent.'
          FROM actions WHERE NOT EXISTS (SELECT FROM alerts WHERE alertid >= %1$s) ORDER BY actionid LIMIT 1$$, id)
    FROM given WHERE name = 'alerts'
    UNION ALL
    SELECT 4, 'revisions of host_proxy', format('UPDATE host_proxy SET revision = %1$s WHERE revision < %1$s', id)
    FROM given WHERE (name, field) = ('host_proxy', 'revision') AND to_regclass('host_proxy') IS NOT NULL
)
SELECT name, statement || ' RETURNING 1' FROM parts ORDER BY position
