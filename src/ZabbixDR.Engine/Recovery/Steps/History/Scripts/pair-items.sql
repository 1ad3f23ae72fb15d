-- Pairs the items of the kept data (old) with those in use (new) by host, key and type of information. An id says
-- nothing: after a recovery, Zabbix may give it to another item. Templates and prototypes have no values.
CREATE TEMP TABLE kept_items (itemid bigint, host text, key_ text, value_type int, lastlogsize numeric, mtime int);
SELECT format($$COPY (
    SELECT itemid, host, key_, value_type, state.lastlogsize, state.mtime
    FROM %1$I.items JOIN %1$I.hosts USING (hostid) LEFT JOIN %1$I.item_rtdata state USING (itemid)
    WHERE hosts.status IN (0, 1) AND hosts.flags IN (0, 4) AND items.flags IN (0, 4)) TO STDOUT$$,
    :'kept_schema') \g question.sql
\copy kept_items FROM PROGRAM 'sh ask-kept'

-- COPY runs nothing of the tables' owner.
CREATE TEMP TABLE hosts (hostid bigint, host text, status int, flags int);
COPY :"schema".hosts (hostid, host, status, flags) TO STDOUT \g rows
\copy hosts FROM 'rows'
CREATE TEMP TABLE all_items (
    itemid bigint, hostid bigint, key_ text, value_type int, flags int, trends text, name text);
COPY :"schema".items (itemid, hostid, key_, value_type, flags, trends, name) TO STDOUT \g rows
\copy all_items FROM 'rows'
DELETE FROM hosts WHERE status NOT IN (0, 1) OR flags NOT IN (0, 4);
ANALYZE hosts, all_items, kept_items;
CREATE TEMP TABLE items AS
SELECT itemid, host, key_, value_type, trends, name
FROM all_items JOIN hosts USING (hostid) WHERE all_items.flags IN (0, 4);
DROP TABLE all_items;
ANALYZE items;

CREATE TEMP TABLE patterns AS
SELECT * FROM json_to_recordset(:'settings'::json->'Excluded') AS patterns ("Text" text, "Host" text, "Key" text);
CREATE TEMP TABLE excluded AS
SELECT itemid, "Text" FROM patterns LEFT JOIN kept_items ON host LIKE "Host" AND key_ LIKE "Key";
ANALYZE excluded;

-- Values cannot be taken out again, so a mistyped pattern must not let them in.
SELECT 'unmatched|' || "Text" FROM excluded WHERE itemid IS NULL;
SELECT $$CALL pg_temp.fail('a pattern matches no item')$$ FROM excluded WHERE itemid IS NULL \gexec

CREATE TEMP TABLE pairs AS
SELECT old, CASE WHEN reason IS NULL THEN new END AS new, host, key_, reason, lastlogsize, mtime
FROM (
    SELECT was.itemid AS old, now.itemid AS new, host, key_, lastlogsize, mtime, CASE
        WHEN was.itemid IN (SELECT itemid FROM excluded) THEN 'Excluded'
        WHEN known.host IS NULL THEN 'HostMissing'
        WHEN now.itemid IS NULL THEN 'ItemMissing'
        WHEN now.twins > 1 OR count(*) OVER (PARTITION BY host, key_) > 1 THEN 'Ambiguous'
        WHEN now.value_type <> was.value_type THEN 'TypeDiffers' END AS reason
    FROM kept_items was LEFT JOIN (SELECT DISTINCT host FROM hosts) known USING (host) LEFT JOIN (
        SELECT host, key_, min(itemid) AS itemid, min(value_type) AS value_type, count(*) AS twins
        FROM items GROUP BY host, key_) now USING (host, key_)) judged

-- The values of a deleted item stay until the housekeeper comes, but without its host and key.
UNION ALL SELECT itemid, NULL, host, key_, 'Deleted', NULL, NULL
FROM items WHERE NOT EXISTS (SELECT FROM kept_items WHERE kept_items.itemid = items.itemid);
CREATE UNIQUE INDEX ON pairs (old);
ANALYZE pairs;

-- The kept audit log tells that such an id was the same item there. A successor with its key has taken its place. An
-- entry has the time of another host's clock.
CREATE TEMP TABLE kept_deletions (itemid bigint, name text);
SELECT format('COPY (SELECT resourceid, resourcename FROM %I.auditlog '
    'WHERE clock >= %s AND action = 2 AND resourcetype = 15) TO STDOUT', :'kept_schema', :target - 3600)
FROM kept_tables WHERE name = 'auditlog' AND EXISTS (SELECT FROM pairs WHERE reason = 'Deleted') LIMIT 1 \g question.sql
\copy kept_deletions FROM PROGRAM 'sh ask-kept'
ANALYZE kept_deletions;
UPDATE pairs SET new = CASE WHEN NOT is_excluded THEN old END, reason = CASE WHEN is_excluded THEN 'Excluded' END
FROM items JOIN kept_deletions USING (itemid, name), LATERAL (
    SELECT EXISTS (SELECT FROM patterns WHERE items.host LIKE "Host" AND items.key_ LIKE "Key")) _ (is_excluded)
WHERE old = itemid AND reason = 'Deleted' AND NOT EXISTS (SELECT FROM pairs other WHERE other.new = itemid);

-- A condition for the rows of a period. Only a hypertable has an index that begins with the time.
CREATE FUNCTION pg_temp.rows_of(value_table text, ids bigint[], first int, next int) RETURNS text LANGUAGE sql AS $$
    SELECT format('clock >= %s AND clock < %s', first, next)
        || CASE WHEN is_hypertable THEN '' ELSE format(' AND itemid = ANY (%L::bigint[])', ids) END
    FROM value_tables WHERE name = value_table $$;
