-- Locks the tables of the changed and inserted rows, and prints each conflict with a later change as a line of JSON. A
-- line names no value, since it may be a secret. Changes only temporary tables.
SET LOCAL lock_timeout = '10s';
SELECT format('LOCK TABLE %s IN SHARE ROW EXCLUSIVE MODE', relation) FROM tables
WHERE relname IN (TABLE overwritten UNION SELECT relname FROM missing WHERE relname !~ :'busy')
ORDER BY number \gexec

INSERT INTO present
SELECT relname, key, NULL::jsonb AS content FROM old_keys WHERE id IN (SELECT id FROM changes)
UNION ALL SELECT relname, key, NULL FROM inserted;
ANALYZE present;
SELECT format(
    'UPDATE present SET content = (SELECT to_jsonb(now.*) FROM %1$s now, jsonb_populate_record(NULL::%1$s, '
        || 'present.key) sought WHERE %2$s) WHERE relname = %3$L',
    relation, (SELECT string_agg(format('now.%1$I = sought.%1$I', name), ' AND ') FROM unnest(columns) name), relname)
FROM tables JOIN primary_keys USING (relname) WHERE relname IN (SELECT relname FROM present) \gexec

-- The columns that do not have their old value. A label is slow, so only the rows that a message may name get one.
INSERT INTO fields
SELECT id, deleted.relname, key, name, deleted.content->name AS old, present.content->name <> new AS is_conflict,
    CASE WHEN present.content->name <> new OR deleted.relname IN ('users', 'token', 'usrgrp')
        THEN pg_temp.full_label(deleted.relname, present.content) END AS label
FROM changes JOIN chosen USING (id) JOIN deleted USING (id) JOIN old_keys USING (id, relname)
    JOIN present USING (relname, key)
WHERE present.content->name <> deleted.content->name;
INSERT INTO warnings
SELECT format('Changed rows of %s that were deleted since, and stay deleted: %s.', relname, count(*))
FROM deleted WHERE id IN (SELECT id FROM changes) AND NOT is_there GROUP BY relname ORDER BY relname;

-- Zabbix changes a list, such as the tags of a host, by replacing its rows. If a new row is gone, and its predecessor
-- is not back, the list was changed again. These are the rows with the object that they belong to.
CREATE OR REPLACE TEMP VIEW replaced AS
SELECT relname, columns[1] AS own, inserted.content->columns[1] AS parent, inserted.key
FROM inserted JOIN present USING (relname, key) JOIN keys ON child = relname AND kind = 'cascade'
WHERE present.content IS NULL AND inserted.content->columns[1] <> 'null';

-- Replaced functions are no conflict of their own, because the expression of their trigger has changed with them.
INSERT INTO conflicts (
    SELECT format('%s (%s)', label, string_agg(name, ', ' ORDER BY name)), TRUE FROM fields
    WHERE is_conflict AND format('%s.%s', relname, name) !~ :'derived' GROUP BY id, label
    UNION SELECT format(
        '%s (%s)', pg_temp.full_label(relname, present.content), string_agg(new.key, ', ' ORDER BY new.key)), FALSE
    FROM inserted JOIN present USING (relname, key), jsonb_each(inserted.content) new
    WHERE new.value <> present.content->new.key
        AND format('%s.%s', relname, new.key) !~ ALL (ARRAY[:'runtime', :'derived'])
    GROUP BY relname, inserted.key, present.content
    UNION SELECT format('%s (replaced)', pg_temp.full_label(relname, content)), FALSE
    FROM missing JOIN keys ON child = relname AND kind = 'cascade'
    WHERE (relname, columns[1], content->columns[1]) IN (SELECT relname, own, parent FROM replaced)
        AND relname <> 'functions'
);
SELECT to_json(conflict) FROM conflicts ORDER BY conflict;
