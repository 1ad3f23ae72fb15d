-- Adds values that the copy has and production lacks: Zabbix deletes those of a deleted host bit by bit. The temporary
-- table "came" has them. @table@ is the table, and @same@ compares the keys of two rows.
INSERT INTO :"schema".@table@ SELECT * FROM came
WHERE NOT EXISTS (SELECT FROM :"schema".@table@ there WHERE @same@);
DROP TABLE came;
