-- Compares a period of a history table by item and hour, and adds what differs to the table pieces. A piece is free if
-- this database has no value of its item in its time. An hour that is complete is not written to: even an INSERT that
-- adds nothing may decompress a chunk.
-- Variables of psql: name, the table; first and next, the period.
SELECT format('progress||Comparing %s from %sZ', :'name', to_timestamp(:first)::timestamp);
CREATE TEMP TABLE kept_hours (
    itemid bigint, hour int, first int, last int, rows bigint, sum numeric, recent bigint, width int);
SELECT 'itemid, clock / 3600 * 3600 AS hour, min(clock) AS first, max(clock) AS last, count(*) AS rows, '
    'sum(clock::bigint + ns) AS sum' AS summary \gset

-- The size of a number is known, so the index alone answers for the large tables. TimescaleDB 2.29 fails at
-- pg_column_size in an aggregate over compressed chunks.
SELECT CASE WHEN :'name' IN ('history', 'history_uint') THEN '8' ELSE format(
    'avg(octet_length(value::%s))::int', CASE :'name' WHEN 'history_bin' THEN 'bytea' ELSE 'text' END) END AS width
\gset
SELECT format('COPY (SELECT %s, count(*) FILTER (WHERE clock >= %s), %s FROM %I.%I WHERE %s GROUP BY 1, 2) TO STDOUT',
    :'summary', :target, :'width', :'kept_schema', :'name',
    pg_temp.rows_of(:'name', ARRAY(SELECT old FROM pairs ORDER BY 1), :first, :next)) \g question.sql
\copy kept_hours FROM PROGRAM 'sh ask-kept'
SELECT count(*) > 0 AS has_values, least(max(hour) + 3600::bigint, :next) AS next FROM kept_hours \gset
\if :has_values
    ANALYZE kept_hours;
    INSERT INTO missed SELECT old, sum(recent) FROM kept_hours JOIN pairs ON old = itemid
    WHERE new IS NULL AND recent > 0 GROUP BY old;
    INSERT INTO log_ends SELECT :'name', new, max(last) FROM kept_hours JOIN pairs ON old = itemid
    WHERE new IS NOT NULL AND lastlogsize > 0 GROUP BY new;

    \set guarded :name
    \i begin-guarded.sql
    SELECT format('CREATE TEMP TABLE hours AS SELECT %s FROM %I.%I WHERE %s GROUP BY 1, 2',
        :'summary', :'schema', :'name', pg_temp.rows_of(
            :'name', ARRAY(SELECT DISTINCT new FROM kept_hours JOIN pairs ON old = itemid ORDER BY 1), :first, :next))
    \gexec
    COMMIT;
    ANALYZE hours;

    -- The kept values before those that are here, among them, and after them. The number of rows is an estimate.
    INSERT INTO pieces
    SELECT :'name', was.hour, is_free, old, new, piece.first, piece.last, share.rows,
        greatest(share.rows - CASE WHEN is_free THEN 0 ELSE now.rows END, 1) * (:row_bytes + coalesce(was.width, 0))
    FROM kept_hours was JOIN pairs ON old = was.itemid AND new IS NOT NULL
        LEFT JOIN hours now ON now.itemid = new AND now.hour = was.hour,
        LATERAL (VALUES
            (TRUE, was.first, least(was.last, now.first - 1)),
            (FALSE, greatest(was.first, now.first), least(was.last, coalesce(now.last, -1))),
            (TRUE, greatest(was.first, now.last + 1), CASE WHEN now.last IS NOT NULL THEN was.last END)
        ) piece (is_free, first, last),
        ceil(was.rows * (piece.last - piece.first + 1.0) / (was.last - was.first + 1)) share (rows)
    WHERE (was.rows, was.sum) IS DISTINCT FROM (now.rows, now.sum) AND piece.first <= piece.last;
    DROP TABLE hours;
\endif
DROP TABLE kept_hours;
