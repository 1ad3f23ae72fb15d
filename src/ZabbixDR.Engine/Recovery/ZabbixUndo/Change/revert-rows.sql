-- Removes the rows that the transaction inserted, and gives changed columns their old values. That frees the names
-- and keys for the deleted rows, which come afterwards. The temporary tables are those of find-conflicts.sql.
SELECT format(
    'WITH old AS (DELETE FROM %1$s now USING inserted, jsonb_populate_record(NULL::%1$s, inserted.key) sought '
        || 'WHERE inserted.relname = %3$L AND %2$s RETURNING to_jsonb(now.*) AS content) '
        || 'INSERT INTO restored SELECT %3$L, 3, content FROM old',
    relation, (SELECT string_agg(format('now.%1$I = sought.%1$I', name), ' AND ') FROM unnest(columns) name), relname)
FROM tables JOIN primary_keys USING (relname) WHERE relname IN (SELECT relname FROM inserted) \gexec

INSERT INTO patches
SELECT relname, key, jsonb_object_agg(name, old) AS patch FROM fields GROUP BY relname, key;
ANALYZE patches;
SELECT format(
    'WITH new AS (UPDATE %1$s now SET (%4$s) = (SELECT %4$s FROM jsonb_populate_record(now.*, patches.patch)) '
        || 'FROM patches, jsonb_populate_record(NULL::%1$s, patches.key) sought '
        || 'WHERE patches.relname = %3$L AND %2$s RETURNING to_jsonb(now.*) AS content) '
        || 'INSERT INTO restored SELECT %3$L, 2, content FROM new',
    relation, (SELECT string_agg(format('now.%1$I = sought.%1$I', name), ' AND ') FROM unnest(columns) name), relname,
    names)
FROM tables JOIN primary_keys USING (relname)
    JOIN (SELECT relname, string_agg(DISTINCT quote_ident(name), ', ') AS names FROM fields GROUP BY relname) changed
        USING (relname) \gexec

-- An expression that was changed again has functions of its own. If they stayed, Zabbix would delete the trigger
-- together with an item that it no longer uses. So they go with the expression that is overwritten.
SELECT format($$
    WITH old AS (
        DELETE FROM %s now USING %s owner
        WHERE owner.triggerid = now.triggerid AND owner.triggerid IN (
                SELECT (key->>'triggerid')::bigint FROM fields
                WHERE relname = 'triggers' AND name IN ('expression', 'recovery_expression') AND is_conflict)
            AND strpos(owner.expression || owner.recovery_expression, '{' || now.functionid || '}') = 0
        RETURNING to_jsonb(now.*) AS content)
    INSERT INTO restored SELECT 'functions', 3, content FROM old$$, functions.relation, triggers.relation)
FROM tables functions, tables triggers WHERE functions.relname = 'functions' AND triggers.relname = 'triggers' \gexec
-- A list whose new rows were replaced again has their successors, with higher ids. These are overwritten. If there
-- are more of them, some were added, and nothing tells which. No other table refers to the rows of such a list.
SELECT format($$
    WITH later AS (
        SELECT now.%2$I AS id, count(*) OVER () > %6$s AS is_unclear FROM %1$s now
        WHERE now.%3$I = %4$L AND now.%2$I > %5$s
    ), old AS (
        DELETE FROM %1$s now USING later WHERE now.%2$I = later.id AND NOT is_unclear
        RETURNING to_jsonb(now.*) AS content
    ), refused AS (
        INSERT INTO obstacles SELECT format('%%s may be one of the later rows that replace those of this change',
            pg_temp.full_label(%7$L, to_jsonb(now.*)))
        FROM %1$s now JOIN later ON now.%2$I = later.id WHERE is_unclear LIMIT 10
    ) INSERT INTO restored SELECT %7$L, 3, content FROM old$$,
    relation, columns[1], own, parent #>> '{}', min((key->>columns[1])::bigint), count(*), relname)
FROM replaced JOIN tables USING (relname) JOIN primary_keys USING (relname)
WHERE relname <> 'functions' AND cardinality(columns) = 1 AND jsonb_typeof(key->columns[1]) = 'number'
    AND NOT EXISTS (SELECT FROM pg_constraint WHERE confrelid = relation)
    AND EXISTS (SELECT FROM missing WHERE missing.relname = replaced.relname AND missing.content->own = parent)
GROUP BY relname, relation, columns, own, parent \gexec
ANALYZE restored;

-- The server does not check foreign keys now. What Zabbix has recorded for a removed row goes with it. Configuration
-- that was added since stays, so the row must stay too.
INSERT INTO referrers
SELECT conrelid::regclass AS relation, child.relname::text AS child, parent.relname AS parent, format(
        'FROM %s child, restored, jsonb_populate_record(NULL::%s, restored.content) parent '
            || 'WHERE restored.relname = %L AND restored.operation = 3 AND %s',
        conrelid::regclass, parent.relation, parent.relname,
        string_agg(format('child.%I = parent.%I', own.attname, other.attname), ' AND ')) AS search,
    child.relname ~ :'unsearched' OR child.relname ~ :'recorded' AS is_recorded
FROM pg_constraint JOIN pg_class child ON child.oid = conrelid JOIN tables parent ON parent.relation = confrelid
    CROSS JOIN LATERAL unnest(conkey, confkey) pair (conkey, confkey)
    JOIN pg_attribute own ON own.attrelid = conrelid AND own.attnum = pair.conkey
    JOIN pg_attribute other ON other.attrelid = confrelid AND other.attnum = pair.confkey
WHERE contype = 'f' AND conparentid = 0 AND parent.relname IN (SELECT relname FROM restored WHERE operation = 3)
GROUP BY pg_constraint.oid, conrelid, child.relname, parent.relname, parent.relation;
SELECT DISTINCT format('LOCK TABLE %s IN SHARE UPDATE EXCLUSIVE MODE', relation) FROM referrers \gexec
SELECT coalesce(json_agg(relation::text), '[]') AS tables FROM referrers \gset
@refuse-functions@
SELECT CASE WHEN is_recorded THEN 'DELETE ' || regexp_replace(search, ' child, restored', ' child USING restored')
    ELSE format(
        'INSERT INTO obstacles SELECT format(''%%s needs %%s, which this change added'', '
            || 'pg_temp.label(%L, to_jsonb(child.*)), pg_temp.label(%L, restored.content)) %s LIMIT 10',
        child, parent, search) END
FROM referrers \gexec

-- A deleted row whose unique key is taken. One that was added again by hand, with the same content, is as good.
SELECT format(
    'INSERT INTO obstacles SELECT format(''there is another %%s now (id %%s; the deleted one had id %%s)'', '
    || 'pg_temp.label(%2$L, missing.content), now.%6$I, old.%6$I), pg_temp.host_of(missing.content) '
        || 'FROM missing, jsonb_populate_record(NULL::%1$s, missing.content) old, %1$s now '
        || 'WHERE missing.relname = %2$L AND %3$s AND (%4$L OR to_jsonb(now.*) - %5$L::text[] <> '
        || 'to_jsonb(old.*) - %5$L::text[]) LIMIT 10',
    relation, relname, string_agg(format('now.%1$I = old.%1$I', attname), ' AND '),
    EXISTS (SELECT FROM pg_constraint WHERE confrelid = relation), columns, columns[1])
FROM tables JOIN primary_keys USING (relname)
    JOIN pg_index ON indrelid = relation AND indisunique AND NOT indisprimary AND indexprs IS NULL AND indpred IS NULL
    JOIN pg_attribute ON attrelid = relation AND attnum = ANY (indkey)
WHERE relname IN (SELECT relname FROM missing) GROUP BY indexrelid, relation, relname, columns \gexec

-- Who can log in again.
INSERT INTO warnings
SELECT format('User %s %s back, and %s log in with the old password.', content->>'username', :'is', :'can')
FROM missing WHERE relname = 'users'
UNION ALL SELECT format('API token %s %s again.', content->>'name', :'works')
FROM missing WHERE relname = 'token' AND content->>'status' = '0'
UNION ALL SELECT DISTINCT CASE relname
    WHEN 'users' THEN format('The old password of %s %s again.', label, :'works')
    WHEN 'token' THEN format('The old secret, status or expiry of API %s %s again.', label, :'applies')
    ELSE format('The members of %s %s log in again.', label, :'can') END
FROM fields
WHERE (relname, name) IN (('users', 'passwd'), ('token', 'token'), ('token', 'status'), ('token', 'expires_at'))
    OR (relname, name, old) = ('usrgrp', 'users_status', '0');
SELECT to_json(obstacle) FROM obstacles GROUP BY obstacle ORDER BY obstacle;
