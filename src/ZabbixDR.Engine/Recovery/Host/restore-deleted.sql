-- Puts rows back that a transaction of Zabbix deleted together with a host. What exists is left as it is.
-- The temporary table "deleted" has the number, name and relation of each table, and the content of its rows.
-- Variable of psql, also for the other scripts of this transaction: schema, Zabbix's schema.
SET LOCAL lock_timeout = '10s';
CREATE TEMP TABLE warnings (warning text) ON COMMIT DROP;
WITH dropped AS (DELETE FROM deleted WHERE relation IS NULL RETURNING *)
INSERT INTO warnings
SELECT format(
    'Rows of %s that were not restored: %s. The table no longer exists.', relname, jsonb_array_length(content))
FROM dropped;

CREATE TEMP TABLE keys ON COMMIT DROP AS
SELECT number, conrelid, confrelid, deleted.relname AS child, other_table.relname AS parent,
    conrelid = confrelid AS is_own, confdeltype = 'c' AS cascades,
    string_agg(format('row.%I IS NOT NULL', own.attname), ' AND ') AS is_set,
    string_agg(format('there.%I = row.%I', other.attname, own.attname), ' AND ') AS is_same,
    string_agg(format('%s %%s', own.attname), ', ') AS columns,
    string_agg(format('row.%I', own.attname), ', ') AS "values"
FROM deleted JOIN pg_constraint ON conrelid = relation AND contype = 'f'
    JOIN pg_class other_table ON other_table.oid = confrelid
    CROSS JOIN LATERAL unnest(conkey, confkey) pair (conkey, confkey)
    JOIN pg_attribute own ON own.attrelid = conrelid AND own.attnum = pair.conkey
    JOIN pg_attribute other ON other.attrelid = confrelid AND other.attnum = pair.confkey
GROUP BY number, deleted.relname, other_table.relname, pg_constraint.oid;

-- Nobody writes to the tables that the rows go to or refer to. Zabbix goes on with the others.
SELECT format('LOCK TABLE %s IN SHARE ROW EXCLUSIVE MODE', relation) FROM deleted ORDER BY number \gexec
SELECT DISTINCT format('LOCK TABLE %s IN SHARE ROW EXCLUSIVE MODE', confrelid::regclass) FROM keys \gexec
CREATE TEMP TABLE others ON COMMIT DROP AS
SELECT relation
FROM unnest(ARRAY['hosts', 'hstgrp', 'triggers', 'problem', 'changelog', 'housekeeper', 'ids', 'actions']) name,
    to_regclass(format('%I.%I', :'schema', name)) relation
WHERE relation IS NOT NULL;
SELECT format('LOCK TABLE %s IN SHARE UPDATE EXCLUSIVE MODE', relation) FROM others \gexec
SELECT json_agg(relation::text) AS tables FROM (
    SELECT relation FROM deleted UNION SELECT confrelid::regclass FROM keys UNION TABLE others
) used \gset
@refuse-functions@

-- In Zabbix, the names of a host are unique, except for host prototypes (flag 2). Its database does not see to that.
CREATE TEMP TABLE back ON COMMIT DROP AS
SELECT host.hostid, host.host, host.name FROM deleted, jsonb_populate_recordset(NULL:: :"schema".hosts, content) host
WHERE relname = 'hosts' AND host.flags & 2 = 0
    AND NOT EXISTS (SELECT FROM :"schema".hosts same WHERE same.hostid = host.hostid);
CREATE TEMP TABLE back_groups ON COMMIT DROP AS
SELECT hg.* FROM deleted, jsonb_populate_recordset(NULL:: :"schema".hstgrp, content) hg
WHERE relname = 'hstgrp' AND NOT EXISTS (SELECT FROM :"schema".hstgrp same WHERE same.groupid = hg.groupid);
SELECT format('DO %L', format('BEGIN RAISE EXCEPTION ''%%'', %L; END', problem)) FROM (
    SELECT format('There is a new host with the name %s. Rename it, and try again.', host)
    FROM back JOIN :"schema".hosts now USING (host)
    UNION ALL SELECT format('There is a new host with the visible name %s. Rename it, and try again.', name)
    FROM back JOIN :"schema".hosts now USING (name) WHERE now.flags & 2 = 0
    UNION ALL SELECT format('There is a new host group with the name %s. Rename it, and try again.', name)
    FROM back_groups JOIN :"schema".hstgrp now USING (name)
    WHERE to_jsonb(now)->'type' IS NOT DISTINCT FROM to_jsonb(back_groups)->'type'
    UNION ALL SELECT 'This transaction deleted no host that is missing now.' WHERE NOT EXISTS (SELECT FROM back)
) refused (problem) LIMIT 1 \gexec
INSERT INTO warnings
SELECT format('Host group %s was deleted since. It is back, without user rights.', name) FROM back_groups;

-- Columns that are new since get their default if it is a constant: a superuser must not compute the owner's defaults.
-- Zabbix finds out itself whether a host is in maintenance.
UPDATE deleted SET content = (
    SELECT jsonb_agg(constants || CASE relname WHEN 'hosts'
        THEN one - '{maintenanceid, maintenance_status, maintenance_type, maintenance_from}'::text[] ELSE one END)
    FROM jsonb_array_elements(content) one)
FROM (
    SELECT adrelid, jsonb_object_agg(attname, coalesce(constant[1], constant[2])) AS constants
    FROM pg_attrdef JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum,
        regexp_match(pg_get_expr(adbin, adrelid), '^(?:''([^'']*)''::[a-z ]+|(-?[0-9.]+))$') constant
    WHERE constant IS NOT NULL GROUP BY adrelid
) known
WHERE adrelid = relation;

-- Parents come first. A row whose parent was deleted since would have been deleted with it, so it is left out.
CREATE TEMP TABLE restored (number int, content jsonb) ON COMMIT DROP;
SELECT format(
    'WITH new AS (INSERT INTO %1$s SELECT row.* FROM deleted, jsonb_populate_recordset(NULL::%1$s, content) row '
        || 'WHERE number = %2$s %3$s %4$s RETURNING *) INSERT INTO restored SELECT %2$s, to_jsonb(new.*) FROM new',
    relation, number, (
        SELECT string_agg(format(
            'AND (NOT (%s) OR EXISTS (SELECT FROM %s there WHERE %s))', is_set, confrelid::regclass, is_same), ' ')
        FROM keys WHERE keys.number = deleted.number AND cascades AND NOT is_own),

    -- Not as text: the owner of a table can make the cast to it.
    CASE WHEN conname IS NULL
        THEN format('AND NOT EXISTS (SELECT FROM %s there WHERE to_jsonb(there.*) = to_jsonb(row.*))', relation)
        ELSE format('ON CONFLICT ON CONSTRAINT %I DO NOTHING', conname) END)
FROM deleted LEFT JOIN pg_constraint ON conrelid = relation AND contype = 'p'
ORDER BY number \gexec

SELECT format(
    'INSERT INTO warnings SELECT format(%L, count(*)) '
        || 'FROM deleted, jsonb_populate_recordset(NULL::%s, content) row '
        || 'WHERE number = %s AND %s AND NOT EXISTS (SELECT FROM %s there WHERE %s) HAVING count(*) > 0',
    format('Rows of %s that were not restored: %%s. What they belonged to in %s was deleted since.', child, parent),
    conrelid::regclass, number, is_set, confrelid::regclass, is_same)
FROM keys WHERE cascades AND NOT is_own ORDER BY number \gexec

-- What came from a template that lacks it now becomes the host's own, as when a template is unlinked.
SELECT format(
    'WITH own AS (UPDATE %1$s row SET templateid = NULL WHERE templateid IS NOT NULL '
        || 'AND NOT EXISTS (SELECT FROM %1$s there WHERE %2$s) RETURNING 1) INSERT INTO warnings '
        || 'SELECT format(%3$L, count(*)) FROM own HAVING count(*) > 0',
    conrelid::regclass, is_same,
    format('Rows of %s that belong to the host itself now: %%s. Its template no longer has them.', child))
FROM keys WHERE is_own AND columns = 'templateid %s' \gexec

-- The server does not check foreign keys now either.
CREATE TEMP TABLE gone (problem text) ON COMMIT DROP;
SELECT format(
    'INSERT INTO gone SELECT format(%L, %s) FROM restored, jsonb_populate_record(NULL::%s, content) row '
        || 'WHERE number = %s AND %s AND NOT EXISTS (SELECT FROM %s there WHERE %s) LIMIT 1',
    format('A row of %s needs the row of %s that is gone: %s. Bring it back first: restore the host that had it, or '
        || 'restore the table under a new name (Restore-PgTable with -NewName) and copy the row.',
        child, parent, columns),
    "values", conrelid::regclass, number, is_set, confrelid::regclass, is_same)
FROM keys WHERE NOT (is_own AND columns = 'templateid %s') \gexec
SELECT format('DO %L', format('BEGIN RAISE EXCEPTION ''%%'', %L; END', problem)) FROM gone LIMIT 1 \gexec
