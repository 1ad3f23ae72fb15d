-- Tells exactly what a transaction did, from its rows before the commit ("deleted") and after it ("inserted"). A row
-- that is in both was changed, or only locked. "changes" gets its changed columns. Changes only temporary tables.
INSERT INTO primary_keys
SELECT relname::text, array_agg(attname::text) AS columns
FROM pg_class JOIN pg_constraint ON conrelid = pg_class.oid AND contype = 'p'
    JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
WHERE relnamespace = quote_ident(:'schema')::regnamespace
    AND relname IN (SELECT relname FROM deleted UNION SELECT relname FROM inserted)
GROUP BY relname;
UPDATE inserted SET key = coalesce((
    SELECT jsonb_object_agg(name, content->name) FROM primary_keys, unnest(columns) name
    WHERE primary_keys.relname = inserted.relname), content);
INSERT INTO old_keys
SELECT id, relname, coalesce((SELECT jsonb_object_agg(name, content->name) FROM unnest(columns) name), content) AS key
FROM deleted LEFT JOIN primary_keys USING (relname);
ANALYZE inserted, old_keys, deleted;

WITH paired AS (
    DELETE FROM inserted USING old_keys WHERE (inserted.relname, inserted.key) = (old_keys.relname, old_keys.key)
    RETURNING id, content
)
INSERT INTO pairs TABLE paired;
INSERT INTO changes
SELECT id, new.key, new.value FROM pairs JOIN deleted USING (id), jsonb_each(pairs.content) new
WHERE new.value IS DISTINCT FROM deleted.content->new.key AND format('%s.%s', relname, new.key) !~ :'runtime';
ANALYZE changes, pairs;
UPDATE deleted SET state = CASE relname WHEN 'hstgrp' THEN 'group' ELSE 'changed' END
WHERE id IN (SELECT id FROM pairs);
DELETE FROM deleted WHERE state = 'changed' AND NOT EXISTS (SELECT FROM changes WHERE changes.id = deleted.id);

-- Zabbix writes no row without a primary key. In a table of the user, such a row cannot be told from an equal one.
DELETE FROM inserted WHERE relname NOT IN (SELECT relname FROM primary_keys) OR relname = 'profiles';
SELECT jsonb_build_object(
    'Old', (SELECT count(*) FROM deleted WHERE state = 'deleted') + (SELECT count(*) FROM changes),
    'Inserted', (SELECT count(*) FROM inserted));
