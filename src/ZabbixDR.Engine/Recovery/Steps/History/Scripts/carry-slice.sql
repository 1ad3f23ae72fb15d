-- Carries one slice in one transaction. Where no value can be there already, the rows go straight into their table.
-- The others are compared one by one, so the table needs no primary key.
-- Variables of psql: slice, its number; done, the part of all values that the earlier slices have.
SELECT name, name AS guarded, hour, hour AS first, hour + 3600::bigint AS next, bytes,
    is_free AND NOT (is_hypertable AND @copy-crashes@) AS is_free
FROM slices JOIN value_tables USING (name) WHERE number = :slice \gset
SELECT format('progress|%s|Carrying %s of %sZ, %s values so far',
    :done, :'name', to_timestamp(:first)::timestamp, (SELECT coalesce(sum(rows), 0) FROM written));
\i check-space.sql

-- OFFSET 0 makes it one search in the index for each piece. Statistics know nothing of the newest values.
SELECT format($$COPY (
    SELECT piece.new, kept.*
    FROM unnest(%L::bigint[], %L::bigint[], %L::int[], %L::int[]) piece (old, new, first, last), LATERAL (
        SELECT %s FROM %I.%I WHERE itemid = piece.old AND clock BETWEEN piece.first AND piece.last
            AND clock >= %s AND clock < %s OFFSET 0) kept) TO STDOUT (FORMAT binary)$$,
    olds, news, firsts, lasts, after_itemid, :'kept_schema', name, :first, :next)
FROM slices JOIN value_tables USING (name) WHERE number = :slice \g question.sql
\i begin-guarded.sql

-- Since the comparison, a proxy may have sent values again that the old database had not confirmed.
\if :is_free
    SELECT NOT EXISTS (
        SELECT FROM slices, unnest(news, firsts, lasts) piece (new, first, last), LATERAL (
            SELECT FROM :"schema".:name WHERE itemid = piece.new AND clock BETWEEN piece.first AND piece.last
                AND clock >= :first AND clock < :next LIMIT 1) there
        WHERE number = :slice) AS is_free \gset
\endif
\if :is_free
    -- \copy takes no variables. The names of value tables are plain words, and that of the schema may be any text.
    SELECT format('\copy %s FROM PROGRAM ''sh ask-kept'' (FORMAT binary)', :'name') \g copy.sql
    SET LOCAL search_path = pg_catalog, :"schema";
    \i copy.sql
    \set rows :ROW_COUNT
    RESET search_path;
\else
    CREATE TEMP TABLE came (LIKE :"schema".:name) ON COMMIT DROP;
    \copy came FROM PROGRAM 'sh ask-kept' (FORMAT binary)
    INSERT INTO :"schema".:name SELECT * FROM came WHERE NOT EXISTS (
        SELECT FROM :"schema".:name there
        WHERE there.itemid = came.itemid AND there.clock = came.clock AND there.ns = came.ns
            AND there.clock >= :first AND there.clock < :next OFFSET 0);
    \set rows :ROW_COUNT
\endif
INSERT INTO written VALUES (FALSE, :rows);
@invalidate-aggregates@
COMMIT;
