-- Puts the chosen rows back, and links what was unlinked. What exists is otherwise left as it is. The temporary tables
-- are those of examine-deleted.sql and choose-rows.sql.
SET LOCAL lock_timeout = '10s';

-- Nobody writes to the tables that the rows go to or refer to. Zabbix goes on with the others.
DELETE FROM refs WHERE kind = 'own' OR id NOT IN (TABLE chosen);
DELETE FROM keys WHERE key NOT IN (SELECT key FROM refs);
DELETE FROM tables WHERE number NOT IN (SELECT number FROM deleted JOIN chosen USING (id));
SELECT format('LOCK TABLE %s IN SHARE ROW EXCLUSIVE MODE', relation) FROM tables
WHERE relname !~ :'busy' OR relname IN (TABLE overwritten) ORDER BY number \gexec
SELECT DISTINCT format('LOCK TABLE %s IN SHARE ROW EXCLUSIVE MODE', target::regclass) FROM keys
WHERE parent !~ :'busy' \gexec

-- Monitoring would stop for a lock on a busy table. There, the rows that are referred to get the lock of a foreign key.
SELECT format(
    'SELECT FROM (SELECT FROM %1$s there, refs, jsonb_populate_record(NULL::%1$s, refs.value) sought '
        || 'WHERE refs.key = %3$s AND refs.is_there AND %2$s FOR KEY SHARE OF there) held HAVING count(*) < 0',
    target::regclass, (SELECT string_agg(format('there.%1$I = sought.%1$I', name), ' AND ') FROM unnest(targets) name),
    key)
FROM keys WHERE parent ~ :'busy' \gexec

-- Zabbix keeps names and keys unique, except those of host prototypes (flag 2). Its database does not see to that.
-- The proxies of Zabbix 6.0 (status 5 and 6) have names of their own.
INSERT INTO back
SELECT content->>'host' AS host, content->>'name' AS name, content->>'status' IN ('5', '6') AS is_proxy
FROM missing WHERE relname = 'hosts' AND (content->>'flags')::int & 2 = 0;

-- An agent registers again within minutes after a rename by hand. Here, its name is never free. The id makes the new
-- name unique. Variable of psql: renames, whether the user has asked for that.
\if :renames
SELECT format($$
    WITH new AS (
        UPDATE %I.hosts now SET host = left(now.host, 100) || '-new-' || hostid,
            name = left(now.name, 100) || '-new-' || hostid %s
        FROM back WHERE now.host = back.host AND now.flags = 0 AND now.status IN (0, 1) AND NOT is_proxy
        RETURNING hostid, now.host, to_jsonb(now.*) AS content
    ), logged AS (INSERT INTO restored SELECT 'hosts', 2, content FROM new)
    INSERT INTO renamed SELECT hostid, host FROM new$$, :'schema', (
    SELECT $$, name_upper = upper(left(now.name, 100) || '-new-' || hostid)$$
    FROM pg_attribute WHERE attrelid = format('%I.hosts', :'schema')::regclass AND attname = 'name_upper')) \gexec
\endif
INSERT INTO obstacles (
    SELECT format('There is a new host with the name %s. Add -RenameNewHost, or rename it, and try again.', host)
    FROM back JOIN :"schema".hosts now USING (host) WHERE now.flags & 2 = 0 AND (now.status IN (5, 6)) = is_proxy
    UNION ALL SELECT format('There is a new host with the visible name %s. Rename it, and try again.', name)
    FROM back JOIN :"schema".hosts now USING (name) WHERE now.flags & 2 = 0 AND NOT is_proxy
    UNION ALL SELECT format(
        'Host %s needs the %s %s, which was deleted since. Create one with this name, and try again.',
        content->>'host', CASE parent WHEN 'proxy_group' THEN 'proxy group' ELSE 'proxy' END, content->>'proxy name')
    FROM missing JOIN refs USING (id) JOIN keys USING (key)
    WHERE child = 'hosts' AND columns[1] ~ '^proxy' AND NOT refs.is_there AND referred IS NULL
    UNION ALL SELECT format(
        'Host %s has another item with the key %s now. Delete it, or unlink and clear its template, and try again.',
        hosts.host, now.key_)
    FROM (SELECT (content->>'hostid')::bigint, content->>'key_' FROM missing WHERE relname = 'items') old (hostid, key_)
        JOIN :"schema".items now USING (hostid, key_) JOIN :"schema".hosts USING (hostid)

    -- Zabbix gives an id out again if its table "ids" was emptied.
    UNION ALL SELECT format(CASE WHEN now.hostid = old.owner
        THEN 'Item %s of host %s comes from another template now. Unlink that template, and try again.'
        ELSE 'Item %s of host %s has got the id of a deleted item. Delete it, and try again.' END, now.key_, hosts.host)
    FROM (
        SELECT (content->>'itemid')::bigint, (content->>'templateid')::bigint, (content->>'hostid')::bigint
        FROM deleted JOIN chosen USING (id) WHERE relname = 'items' AND is_there
    ) old (itemid, templateid, owner) JOIN :"schema".items now USING (itemid) JOIN :"schema".hosts USING (hostid)
    WHERE now.templateid <> old.templateid OR now.hostid <> old.owner
);
SELECT format('DO %L', format('BEGIN RAISE EXCEPTION ''%%'', %L; END', obstacle))
FROM obstacles WHERE NOT :is_preview LIMIT 1 \gexec

-- Parents come first.
SELECT format(
    'WITH new AS (INSERT INTO %1$s AS new OVERRIDING SYSTEM VALUE '
        || 'SELECT row.* FROM missing, jsonb_populate_record(NULL::%1$s, missing.content) row '
        || 'WHERE missing.relname = %2$L %3$s ON CONFLICT DO NOTHING RETURNING to_jsonb(new.*) AS content) '
        || 'INSERT INTO restored SELECT %2$L, 1, content FROM new',
    relation, relname,

    -- Not as text: the owner of a table can make the cast to it.
    CASE WHEN conname IS NULL
        THEN format('AND NOT EXISTS (SELECT FROM %s there WHERE to_jsonb(there.*) = to_jsonb(row.*))', relation) END)
FROM tables LEFT JOIN pg_constraint ON conrelid = relation AND contype = 'p'
ORDER BY number \gexec

-- Unlinking empties templateid and valuemapid, and gives the objects of a template a uuid of their own. Deleting an
-- item resets the axis of a graph and the link of a map. Only these columns are set again, so that later changes stay.
-- Where the whole transaction is undone, revert-rows.sql has set them.
SELECT format(
    'WITH new AS (UPDATE %1$s now SET %3$I = old.%3$I %4$s '
        || 'FROM deleted JOIN chosen USING (id), jsonb_populate_record(NULL::%1$s, content) old '
        || 'WHERE relname = %2$L AND is_there AND now.%5$I = old.%5$I AND now.%3$I IS NULL AND old.%3$I IS NOT NULL '
        || 'RETURNING to_jsonb(now.*) AS content) INSERT INTO restored SELECT %2$L, 2, content FROM new',
    relation, relname, columns[1], (
        SELECT format(', %1$I = old.%1$I', attname) FROM pg_attribute WHERE attrelid = relation AND attname = CASE
            WHEN kind = 'axis' THEN mode WHEN child = parent THEN 'uuid' END),
    (SELECT attname FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = conkey[1]
        WHERE conrelid = relation AND contype = 'p'))
FROM keys JOIN tables ON relname = child WHERE kind IN ('reset', 'axis') AND NOT :is_whole \gexec
ANALYZE restored;

-- The server does not check foreign keys now.
SELECT lookup FROM keys \gexec
INSERT INTO obstacles SELECT format(
    'A row of %s needs the row of %s that is gone: %s. Bring it back first: restore the host that had it, or '
        || 'restore the table under a new name (Restore-PgTable with -NewName) and copy the row.',
    child, parent,
    (SELECT string_agg(format('%s %s', own, value->>other), ', ') FROM unnest(columns, targets) pair (own, other)))
FROM refs JOIN keys USING (key) JOIN deleted USING (id)
WHERE NOT refs.is_there AND (NOT deleted.is_there OR refs.kind IN ('reset', 'axis')
    OR (id, columns[1]) IN (SELECT id, name FROM changes)) AND NOT EXISTS (TABLE obstacles) LIMIT 1;
SELECT format('DO %L', format('BEGIN RAISE EXCEPTION ''%%'', %L; END', obstacle))
FROM obstacles WHERE NOT :is_preview LIMIT 1 \gexec
