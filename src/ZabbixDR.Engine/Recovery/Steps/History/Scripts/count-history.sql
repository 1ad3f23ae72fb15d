-- Makes a table for write-trends.sql, with each hour whose history has more values than its trend counts.
-- Variables of psql: history and name, the tables of values and trends; value_type, of their items; first and next, the
-- period; better, the name of the new table.
CREATE TEMP TABLE trended AS SELECT itemid FROM items WHERE value_type = :value_type AND trends !~ '^0+[smhdw]?$';
SELECT format('CREATE TEMP TABLE hours AS SELECT itemid, clock / 3600 * 3600 AS clock, count(*) AS num FROM %I.%I '
        'WHERE %s GROUP BY 1, 2', :'schema', :'history', pg_temp.rows_of(:'history', ids, :first, :next)),
    format('CREATE TEMP TABLE had AS SELECT itemid, clock, num AS had_num, value_avg AS had_avg FROM %I.%I WHERE %s',
        :'schema', :'name', pg_temp.rows_of(:'name', ids, :first, :next))
FROM (SELECT ARRAY(SELECT itemid FROM trended ORDER BY 1)) chosen (ids) \gexec
ANALYZE trended, hours, had;

-- Zabbix rounds the average of integers down. PostgreSQL's avg() of floats squares them, which may overflow.
SELECT CASE :value_type WHEN 0 THEN 'sum(value / short.num)' ELSE 'div(sum(value), short.num)' END AS average \gset
CREATE TEMP TABLE :better AS
SELECT short.*, counted.*
FROM (
    SELECT * FROM hours JOIN trended USING (itemid) LEFT JOIN had USING (itemid, clock)
    WHERE num > coalesce(had_num, 0) OFFSET 0) short,
    LATERAL (
        SELECT min(value) AS value_min, :average AS value_avg, max(value) AS value_max FROM :"schema".:history there
        WHERE there.itemid = short.itemid AND there.clock >= short.clock AND there.clock < short.clock + 3600
            AND there.clock >= :first AND there.clock < :next) counted;
DROP TABLE trended, hours, had;
