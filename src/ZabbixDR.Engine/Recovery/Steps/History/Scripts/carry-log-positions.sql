-- The position in a monitored log went back with the recovery. An agent that restarts would send the carried lines
-- again, with a new time. An item that has received a value since has its position from the agent.
SELECT count(*) > 0 AS has_logs, 'item_rtdata,' || string_agg(DISTINCT name, ',') AS guarded FROM log_ends \gset
\if :has_logs
    \i begin-guarded.sql
    SELECT format($$
        UPDATE %1$I.item_rtdata state SET lastlogsize = pairs.lastlogsize, mtime = pairs.mtime
        FROM pairs JOIN (SELECT new, max(last) AS last FROM log_ends WHERE name = %2$L GROUP BY new) ends USING (new)
        WHERE state.itemid = new AND (state.lastlogsize, state.mtime) <> (pairs.lastlogsize, pairs.mtime)
            AND NOT EXISTS (SELECT FROM %1$I.%2$I WHERE itemid = new AND clock > last AND clock >= %3$s OFFSET 0)$$,
        :'schema', name, :after)
    FROM log_ends GROUP BY name \gexec
    COMMIT;
\endif
