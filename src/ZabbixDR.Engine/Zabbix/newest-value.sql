-- Finds the time of the newest value, and leaves it in the setting zabbixdr.newest: seconds, and "|unfinished" if the
-- search ran out of time. A hypertable has an index on the time. Other tables have one on the item and the time, so
-- the search steps from item to item there, in the newest partition that has values.
DO $$
DECLARE
    deadline timestamptz := clock_timestamp() + interval '30 s';
    newest int := 0;
    source record;
    since bigint;
    latest int;
    hypertables regclass[];
BEGIN
    IF EXISTS (SELECT FROM pg_extension WHERE extname = 'timescaledb') THEN
        SELECT array_agg(format('%I.%I', schema_name, table_name)::regclass) INTO hypertables
        FROM _timescaledb_catalog.hypertable WHERE schema_name = ANY (current_schemas(false));
    END IF;
    FOR source IN
        SELECT name, is_vital, to_regclass(name) = ANY (hypertables) AS is_hypertable
        FROM (VALUES ('history', true), ('history_uint', true), ('history_str', false), ('history_log', false),
            ('history_text', false), ('history_bin', false), ('history_json', false)) tables (name, is_vital)
    LOOP
        BEGIN
            IF source.is_hypertable THEN
                EXECUTE format('SELECT max(clock) FROM %I', source.name) INTO latest;
            ELSE
                FOR since IN
                    SELECT substring(pg_get_expr(relpartbound, 0) FROM 'FROM \(''?(\d+)')::bigint
                    FROM pg_inherits JOIN pg_class ON oid = inhrelid WHERE inhparent = to_regclass(source.name)
                    UNION SELECT NULL ORDER BY 1 DESC NULLS LAST
                LOOP
                    EXECUTE format('WITH RECURSIVE last AS (
                        (SELECT itemid, clock FROM %1$I WHERE %2$s ORDER BY itemid DESC, clock DESC LIMIT 1)
                        UNION ALL SELECT next.* FROM last, LATERAL (SELECT itemid, clock FROM %1$I
                            WHERE %2$s AND itemid < last.itemid ORDER BY itemid DESC, clock DESC LIMIT 1) next
                        WHERE clock_timestamp() < $1) SELECT max(clock) FROM last',
                        source.name, coalesce('clock >= ' || since, 'true')) INTO latest USING deadline;
                    EXIT WHEN latest IS NOT NULL;
                END LOOP;
            END IF;
            newest := greatest(newest, latest);
        EXCEPTION WHEN undefined_table OR lock_not_available OR insufficient_privilege THEN
            IF source.is_vital THEN RAISE; END IF;
        END;
    END LOOP;
    PERFORM set_config(
        'zabbixdr.newest', newest || CASE WHEN clock_timestamp() < deadline THEN '' ELSE '|unfinished' END, false);
END $$
