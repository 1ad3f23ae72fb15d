-- A proxy or an agent delivers its backlog in order. So if values are missing in the first hours that were compared,
-- earlier ones may be missing too, and the day before is compared as well.
-- Variables of psql: after, the earliest time that was compared, which this moves; earliest, how far.
SELECT :after > :earliest AND EXISTS (SELECT FROM pieces WHERE first < :after + 6 * 3600) AS has_backlog \gset
\if :has_backlog
    SELECT :after AS until, greatest(:after - 86400, :earliest) AS after \gset
    WITH added AS (
        INSERT INTO periods
        SELECT name, is_trend, CASE WHEN is_trend THEN hour ELSE greatest(hour, :after) END,
            least(hour + 6 * 3600, last)
        FROM value_tables, CAST(CASE WHEN is_trend THEN :until / 3600 * 3600 ELSE :until END AS int) last,
            generate_series(:after / 3600 * 3600, last - 1, 6 * 3600) hour
        RETURNING *)
    SELECT format('\set name %s \set first %s \set next %s \i compare-history.sql', name, first, next)
    FROM added WHERE NOT is_trend ORDER BY first, name \g turns.sql
    \i turns.sql
    \i compare-backlog.sql
\endif
