-- Locks the tables of all transactions at once. With locks that are taken one transaction after the other, a process of
-- Zabbix could hold a table that is needed later, and wait for one that is locked already.
-- Variables of psql: schema, Zabbix's schema; touched, the names of the tables as JSON; only_deleted, whether
-- all transactions are deletions. Their undo only adds rows to the busy tables, which needs no such lock.
SET LOCAL lock_timeout = '10s';
WITH touched AS (
    SELECT oid FROM pg_class WHERE relnamespace = quote_ident(:'schema')::regnamespace AND relkind = 'r'
        AND :'touched'::jsonb ? relname::text
)
SELECT format('LOCK TABLE %s IN SHARE ROW EXCLUSIVE MODE', string_agg(oid::regclass::text, ', ' ORDER BY oid))
FROM (TABLE touched UNION SELECT confrelid FROM pg_constraint WHERE contype = 'f' AND conrelid IN (TABLE touched)) used
    JOIN pg_class USING (oid)
WHERE NOT (:only_deleted AND relname ~ :'busy')
HAVING count(*) > 0 \gexec
