-- Makes the query for OwnerQuery that prints, as JSON, the tables with rows that some transactions have written.
-- Variables of psql: schema, Zabbix's schema; condition, on a row with the name written; those of TableKinds.cs.
-- The recovery waits for this list. A table that is locked or very large must not hold it up.
SET statement_timeout = '15s';
SELECT relowner AS owner_id, relowner::regrole AS owner, relnamespace AS space
FROM pg_class WHERE oid = format('%I.hosts', :'schema')::regclass \gset

-- A macro of a discovered host comes from its prototype.
SELECT string_agg(format(
    CASE relname WHEN 'hostmacro' THEN
        $$SELECT json_build_object('Table', %1$L, 'Rows', count(*),
            'Names', (array_agg(macro || ' of ' || host ORDER BY host, macro))[:3])::text
        FROM %2$I.%1$I written JOIN %2$I.hosts USING (hostid) WHERE flags <> 4 AND %3$s HAVING count(*) > 0$$
    ELSE
        $$SELECT json_build_object('Table', %1$L, 'Rows', count(*))::text
        FROM ONLY %2$I.%1$I written WHERE %3$s HAVING count(*) > 0$$
    END, relname, :'schema', :'condition'), ' UNION ALL ') AS query
FROM pg_class
WHERE relnamespace = :space AND relowner = :owner_id AND relkind = 'r' AND NOT relispartition AND NOT relhassubclass
    AND relname !~ :'unsearched' AND relname !~ :'recorded' \gset
