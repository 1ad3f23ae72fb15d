-- Makes the query for OwnerQuery that prints entries of Zabbix's audit log as JSON, a line for each, after a
-- line that says what is logged: all, users (not what the server does by itself), or off.
-- Variables of psql: schema, Zabbix's schema; condition, on the columns of auditlog; transactions, an array or NULL;
-- with_details.
SELECT oid AS log, oid::regclass AS relation, relowner::regrole AS owner
FROM pg_class WHERE oid = format('%I.auditlog', :'schema')::regclass \gset

-- The statistics know nothing of the newest entries. The planner would compare each with each.
SET enable_nestloop = off;

-- A row has the number of its transaction (xmin), unless TimescaleDB has compressed it. A query for xmin fails at the
-- first compressed chunk. With ONLY, it reads the rows of a chunk that are not compressed (tsl/src/planner.c).
WITH RECURSIVE parts (oid) AS (
    SELECT :log::oid UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = parts.oid
)
SELECT concat_ws(' UNION ALL ', 'SELECT NULL::text, NULL::bigint', string_agg(
    format('SELECT auditid, xmin::text::bigint FROM ONLY %s WHERE %s', oid::regclass, :'condition'), ' UNION ALL '))
    AS numbers
FROM parts JOIN pg_class USING (oid) WHERE relam = (SELECT oid FROM pg_am WHERE amname = 'heap') \gset

-- The switches are columns of table config, and rows of table settings since Zabbix 7.4.
SELECT coalesce(min(format(CASE relname
        WHEN 'config' THEN 'SELECT to_jsonb(config) FROM %s config LIMIT 1'
        ELSE 'SELECT jsonb_object_agg(name, value_int) FROM %s' END, oid::regclass)), 'SELECT NULL::jsonb') AS switches
FROM pg_class JOIN pg_attribute ON attrelid = oid
WHERE relnamespace = quote_ident(:'schema')::regnamespace AND relkind = 'r'
    AND (relname, attname) IN (('config', 'auditlog_enabled'), ('settings', 'value_int')) \gset

SELECT format($$
    SELECT CASE '0'::text WHEN switches->>'auditlog_enabled' THEN 'off' WHEN switches->>'auditlog_mode' THEN 'users'
        ELSE 'all' END
    FROM (SELECT (%s)) _ (switches)
    UNION ALL (
        SELECT json_build_object(
            'Time', to_timestamp(clock), 'User', username, 'Address', ip, 'Action', action, 'Resource', resourcetype,
            'ResourceId', resourceid, 'Name', resourcename, 'RecordSet', recordsetid, 'Xid', xid,
            'Details', CASE WHEN %s AND action = 1 THEN details ELSE '' END)::text
        FROM %s LEFT JOIN (%s) numbers (auditid, xid) USING (auditid)
        WHERE %s AND coalesce(xid = ANY (%s::bigint[]), true) ORDER BY clock, auditid)
    $$, :'switches', :'with_details', :'relation', :'numbers', :'condition', :'transactions') AS query \gset
