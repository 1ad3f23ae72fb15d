-- Adds values that the copy has and production lacks, and prints the result as JSON. The temporary table "came" has
-- them. The placeholders: table; items, those of them that exist, as an array; same, which compares the keys of two
-- rows; placed, true for a value whose partition or chunk exists. Retention has dropped the others, and TimescaleDB
-- would make their chunks anew. With the items as constants, it opens only their part of a compressed chunk.
DELETE FROM came WHERE itemid NOT IN (SELECT unnest(@items@));
WITH expired AS (DELETE FROM came WHERE NOT @placed@ RETURNING clock)
SELECT CASE WHEN count(*) = 0 THEN '' ELSE format(
    'Values of @table@ that were left out: %s, from %s to %s. Their partition or chunk was dropped since.',
    count(*), to_timestamp(min(clock)), to_timestamp(max(clock))) END AS warning
FROM expired \gset
ANALYZE came;
INSERT INTO :"schema".@table@ SELECT * FROM came
WHERE NOT EXISTS (SELECT FROM :"schema".@table@ there WHERE @same@ AND there.itemid = ANY (@items@));
SELECT jsonb_build_object('Added', :ROW_COUNT, 'Warning', nullif(:'warning', ''));
TRUNCATE came;
