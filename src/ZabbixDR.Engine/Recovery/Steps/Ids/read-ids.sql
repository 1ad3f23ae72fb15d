-- Parts for run-parts.sql: the last id that Zabbix has given out for each table, as TABLE.COLUMN. That is its counter
-- in table ids. Without one, Zabbix goes on from the highest id in the table (DBget_nextid in src/libs/zbxdbhigh/db.c).
-- The key of events and alerts also has the time if they are partitioned. For the tables that are left out, the server
-- ignores table ids (zbx_db_get_maxid_num), and their ids do not leave Zabbix. The revision of host_proxy does.
SELECT relname || '.' || attname, format(
    'SELECT greatest(0, (SELECT max(%I) FROM %I), (SELECT nextid FROM ids WHERE table_name = %L AND field_name = %L))',
    attname, relname, relname, attname)
FROM pg_class own
    JOIN pg_constraint pk ON conrelid = own.oid AND contype = 'p'
    JOIN pg_attribute ON attrelid = own.oid AND attnum = ANY (conkey)
WHERE relnamespace = current_setting('zabbixdr.schema')::oid AND NOT relispartition AND pg_has_role(relowner, 'USAGE')
    AND atttypid = 'int8'::regtype AND attname LIKE '%id' AND NOT atthasdef AND attidentity = ''
    AND (cardinality(conkey) = 1 OR relname IN ('events', 'alerts'))
    AND relname NOT IN ('event_tag', 'problem_tag', 'event_suppress', 'escalations', 'trigger_queue', 'dhosts',
        'dservices', 'autoreg_host', 'host_proxy')
    AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = own.oid AND contype = 'f' AND conkey = pk.conkey)
UNION ALL
SELECT table_name || '.' || field_name, format('SELECT %s', nextid) FROM ids
WHERE to_regclass(quote_ident(table_name)) IS NULL OR (table_name, field_name) = ('host_proxy', 'revision')
