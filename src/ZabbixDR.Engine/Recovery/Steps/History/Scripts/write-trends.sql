-- Writes better trends, and drops their table. It has the columns of a trend, and had_num and had_avg: the row that the
-- trend was compared with. What Zabbix has added to that row since is kept.
-- Variables of psql: name, the table of trends; better, the other table.
ANALYZE :better;

-- With constants, only these rows of a compressed chunk are decompressed.
SELECT format($$
    UPDATE %1$I.%2$I there SET
        num = there.num + better.num - coalesce(had_num, 0),
        value_min = least(there.value_min, better.value_min), value_max = greatest(there.value_max, better.value_max),
        value_avg = CASE WHEN there.num = had_num THEN better.value_avg ELSE (
            SELECT there.value_avg * (there.num / total) + better.value_avg * (better.num / total)
                - coalesce(had_avg * (had_num / total), 0)
            FROM CAST(there.num + better.num - coalesce(had_num, 0) AS numeric) total) END
    FROM %3$I better
    WHERE there.itemid = better.itemid AND better.clock = %4$s AND there.clock = %4$s
        AND there.itemid = ANY (%5$L::bigint[])$$,
    :'schema', :'name', :'better', clock, array_agg(itemid))
FROM :better better, LATERAL (
    SELECT FROM :"schema".:name there WHERE there.itemid = better.itemid AND there.clock = better.clock
        AND there.clock >= :first AND there.clock < :next LIMIT 1) there
GROUP BY clock, itemid / 1000 \gexec
INSERT INTO :"schema".:name (itemid, clock, num, value_min, value_avg, value_max)
SELECT itemid, clock, num, value_min, value_avg, value_max FROM :better better WHERE NOT EXISTS (
    SELECT FROM :"schema".:name there WHERE there.itemid = better.itemid AND there.clock = better.clock
        AND there.clock >= :first AND there.clock < :next OFFSET 0);
INSERT INTO written SELECT TRUE, count(*) FROM :better;
SELECT EXISTS (TABLE :better) AS has_trends \gset
\if :has_trends
@invalidate-aggregates@
\endif
DROP TABLE :better;
