-- Computes a trend from the history where that has more values, from the hour before the target to the end of the kept
-- data. A Zabbix server counts the current hour in its memory, and later adds that to the row (DCflush_trend and
-- dc_trends_fetch_and_update in its source). So history and trends can be compared only while no server holds a count:
-- between the stop of the active one and the first value of the next. The restart also empties the value cache.
-- Sets is_known to false if a server goes on without a restart.
SELECT :target / 3600 * 3600 - 3600 AS first, :kept_end / 3600 * 3600 + 3600 AS next \gset
CREATE TEMP TABLE sources AS
SELECT * FROM (VALUES ('history', 'trends', 0), ('history_uint', 'trends_uint', 3)) known (history, trends, value_type)
WHERE history IN (SELECT name FROM value_tables) AND trends IN (SELECT name FROM value_tables);
SELECT format('\set history %s \set name %s \set value_type %s \set better better_%2$s \i count-history.sql',
    history, trends, value_type)
FROM sources \g turns.sql
SELECT concat_ws(',', 'ha_node', string_agg(history || ',' || trends, ',')) AS counted FROM sources \gset

\set guarded ha_node
\i begin-guarded.sql

-- A server reports every 5 s, and a busy one may be late. The recovered table calls one active that may not run.
SELECT count(*) > 0 AS is_active, min(ha_sessionid) AS session
FROM :"schema".ha_node, CAST(extract(epoch FROM now()) AS int) moment
WHERE status = 3 AND (lastaccess >= moment - 15 OR lastaccess > greatest(:kept_end - 60, moment - 300)) \gset
\if :is_active
    \if :may_restart
        SELECT 'restart';
        SELECT format('DO %L', format($$BEGIN
            WHILE NOT EXISTS (SELECT FROM %I.ha_node WHERE status = 3 AND ha_sessionid <> %L) LOOP
                IF clock_timestamp() > now() + '20 min' THEN RAISE 'no Zabbix server has become active'; END IF;
                PERFORM pg_sleep(0.02);
            END LOOP; END$$, :'schema', :'session')) \gexec
    \else
        -- A server writes each hour by the end of the next one.
        \set is_known false
        SELECT least(:next, extract(epoch FROM now())::int / 3600 * 3600 - 3600) AS next \gset
    \endif
\endif
COMMIT;

\set guarded :counted
\set isolation 'REPEATABLE READ'
\i begin-guarded.sql
SELECT 'progress||Comparing the trends with the history';
\i turns.sql
COMMIT;

\i begin-guarded.sql
SELECT format('\set name %s \set better better_%1$s \i write-trends.sql', trends) FROM sources \g turns.sql
\i turns.sql
COMMIT;
