-- Applies unique-rules.sql to the rows just written, and prints each obstacle as a line of JSON. A changed row
-- counts only for the rules that name a changed column: a duplicate that was there before is not the undo's.
SELECT format($$
    WITH named AS NOT MATERIALIZED (
        SELECT one.%2$I AS id, %3$s AS scope, (%4$s)::text AS name FROM %1$s one %5$s
    ), own AS MATERIALIZED (
        SELECT * FROM named WHERE id = ANY (%6$L::bigint[]) AND name IS NOT NULL
    ), other AS MATERIALIZED (
        SELECT * FROM named
        WHERE scope = ANY (ARRAY(SELECT DISTINCT scope FROM own)) AND id NOT IN (SELECT id FROM own)
    )
    INSERT INTO duplicates
    SELECT %7$L, %2$L, to_jsonb(old.*), to_jsonb(new.*)
    FROM (SELECT DISTINCT own.id, other.id FROM own JOIN other USING (scope, name)) pair (own, other)
        JOIN %1$s old ON old.%2$I = pair.own JOIN %1$s new ON new.%2$I = pair.other$$,
    relation, attname, scope, replace(name, '@', quote_ident(:'schema')), replace(joined, '@', quote_ident(:'schema')),
    ids, relname)
FROM unique_rules rule JOIN tables USING (relname)
    JOIN pg_constraint ON conrelid = relation AND contype = 'p'
    JOIN pg_attribute ON attrelid = relation AND attnum = conkey[1],
    LATERAL (
        SELECT array_agg(id) FROM (
            SELECT content->>attname FROM restored WHERE restored.relname = rule.relname AND operation = 1
            UNION SELECT key->>attname FROM fields
            WHERE fields.relname = rule.relname AND fields.name NOT IN ('status', 'flags')
                AND fields.name = ANY (regexp_split_to_array(scope || ' ' || rule.name, '\W'))) written (id)
    ) written (ids)
WHERE ids IS NOT NULL \gexec

-- An equal row, such as a tag, is back already. That does not hold for a row which others can refer to.
CREATE OR REPLACE TEMP VIEW equal_rows AS
SELECT * FROM duplicates JOIN tables USING (relname)
WHERE old - key = new - key AND NOT EXISTS (SELECT FROM pg_constraint WHERE confrelid = relation)
    AND (relname, 1, old) IN (TABLE restored);
SELECT format('DELETE FROM %s WHERE %I = ANY (%L::bigint[])', relation, key, array_agg(old->>key))
FROM equal_rows GROUP BY relation, key \gexec
INSERT INTO obstacles
SELECT format('%s (id %s) would be a duplicate of %s (id %s)%s',
    pg_temp.full_label(relname, old), old->>key, pg_temp.label(relname, new), new->>key,
    CASE WHEN nullif(old->>'uuid', '') = new->>'uuid' THEN ' by its uuid, which renaming does not change' END),
    pg_temp.host_of(old)
FROM (TABLE duplicates EXCEPT SELECT relname, key, old, new FROM equal_rows) conflicts;
DELETE FROM restored WHERE operation = 1 AND (relname, content) IN (SELECT relname, old FROM equal_rows);

-- The cure for what hosts have inherited is in their template, so that comes first.
SELECT to_json(obstacle) FROM obstacles GROUP BY obstacle ORDER BY obstacle !~ ' of template ', obstacle;
