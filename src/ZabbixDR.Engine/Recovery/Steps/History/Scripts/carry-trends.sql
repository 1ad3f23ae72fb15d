-- Takes each trend of a period that counts more values in the kept data. Items that store no history have only these.
-- Variables of psql: name, the table; first and next, the period.
SELECT format('progress||Carrying %s from %sZ', :'name', to_timestamp(:first)::timestamp);
SELECT format('COPY (SELECT itemid, %s FROM %I.%I WHERE %s) TO STDOUT (FORMAT binary)', after_itemid, :'kept_schema',
    name, pg_temp.rows_of(name, ARRAY(SELECT old FROM pairs ORDER BY 1), :first, :next))
FROM value_tables WHERE name = :'name' \g question.sql
\set guarded :name
\set better better
\i begin-guarded.sql
CREATE TEMP TABLE came (LIKE :"schema".:name) ON COMMIT DROP;
\copy came FROM PROGRAM 'sh ask-kept' (FORMAT binary)
ANALYZE came;
INSERT INTO missed SELECT old, count(*) FROM came JOIN pairs ON old = itemid
WHERE new IS NULL AND clock > :target - 3600 AND (reason <> 'Deleted' OR clock > :target) GROUP BY old;
CREATE TEMP TABLE better AS
SELECT new AS itemid, clock, num, value_min, value_avg, value_max, had_num, had_avg
FROM came JOIN pairs ON old = itemid AND new IS NOT NULL LEFT JOIN LATERAL (
    SELECT num, value_avg FROM :"schema".:name there
    WHERE there.itemid = new AND there.clock = came.clock AND there.clock >= :first AND there.clock < :next OFFSET 0
) there (had_num, had_avg) ON TRUE
WHERE num > coalesce(had_num, 0);
SELECT count(*) * (:row_bytes + 28) AS bytes FROM better \gset
\i check-space.sql
\i write-trends.sql
COMMIT;
