-- Adds values that the copy has and production lacks: Zabbix deletes those of a deleted host bit by bit. The temporary
-- table "came" has them. The placeholders: table; same, which compares the keys of two rows; placed, true for a value
-- whose partition or chunk exists. Retention has dropped the others, and TimescaleDB would make their chunks anew.
WITH expired AS (DELETE FROM came WHERE NOT @placed@ RETURNING clock)
INSERT INTO warnings
SELECT format('Values of @table@ that were left out: %s, from %s to %s. Their partition or chunk was dropped since.',
    count(*), to_timestamp(min(clock)), to_timestamp(max(clock)))
FROM expired HAVING count(*) > 0;
ANALYZE came;
INSERT INTO :"schema".@table@ SELECT * FROM came
WHERE NOT EXISTS (SELECT FROM :"schema".@table@ there WHERE @same@);
DROP TABLE came;
