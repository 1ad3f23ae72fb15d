-- The housekeeper deletes the values and events of a removed object only if it has a task for that. The frontend adds
-- these tasks (CItem.php, CTriggerManager.php), and from Zabbix 8.0 on triggers do, which do not run now.
INSERT INTO removed_objects
SELECT object, (content->>key)::bigint AS objectid,
    CASE WHEN relname = 'items' AND (content->>'flags')::int & 1 = 1 THEN 'lldruleid' ELSE key END AS field
FROM restored JOIN (VALUES ('items', 'itemid', 0), ('triggers', 'triggerid', 1), ('services', 'serviceid', 2))
    known (relname, key, object) USING (relname)
WHERE operation = 3 AND coalesce(content->>'flags', '0')::int & 2 = 0;

-- With all columns, so that none of their defaults is computed.
\if :has_object_tasks
INSERT INTO :"schema".housekeeper
SELECT row.* FROM removed_objects task, jsonb_populate_record(NULL:: :"schema".housekeeper, to_jsonb(task.*)
    || jsonb_build_object(
        'housekeeperid', nextval(pg_get_serial_sequence(format('%I.housekeeper', :'schema'), 'housekeeperid')))) row;
\else
WITH new_tasks AS (
    SELECT relname AS tablename, field, objectid AS value, row_number() OVER () AS number
    FROM removed_objects JOIN pg_class ON relname = 'events' OR field = 'itemid'
    WHERE relnamespace = quote_ident(:'schema')::regnamespace
        AND relname ~ '^(events|history(_(uint|str|text|log|bin))?|trends(_uint)?)$'
), counter AS (
    INSERT INTO :"schema".ids AS ids
    SELECT row.* FROM jsonb_populate_record(NULL:: :"schema".ids, jsonb_build_object(
        'table_name', 'housekeeper', 'field_name', 'housekeeperid', 'nextid',
        (SELECT coalesce(max(housekeeperid), 0) FROM :"schema".housekeeper) + (SELECT count(*) FROM new_tasks))) row
    WHERE EXISTS (TABLE new_tasks)
    ON CONFLICT (table_name, field_name)
        DO UPDATE SET nextid = greatest(excluded.nextid, ids.nextid + (SELECT count(*) FROM new_tasks))
    RETURNING nextid
)
INSERT INTO :"schema".housekeeper
SELECT row.* FROM new_tasks task, counter, jsonb_populate_record(NULL:: :"schema".housekeeper,
    to_jsonb(task.*) || jsonb_build_object('housekeeperid', nextid + 1 - number)) row;
\endif
