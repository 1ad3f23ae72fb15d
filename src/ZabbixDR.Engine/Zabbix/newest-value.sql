-- Finds the time of the newest value, and leaves it in the setting zabbixdr.newest: seconds, and "|unfinished" if the
-- search ran out of time. It reads one chunk or partition at a time, from the newest to the first with a value. A chunk
-- has an index on the time. Other tables have one on the item and the time, so the search steps from item to item.
DO $$
DECLARE
    deadline timestamptz := clock_timestamp() + interval '30 s';
    newest int := 0;
    source record;
    part record;
    latest int;
    hypertables regclass[];
    parts text;
    of_chunks text := 'SELECT $1 AS relation, range_start_integer AS since, range_end_integer AS until
        FROM timescaledb_information.chunks WHERE format(''%I.%I'', hypertable_schema, hypertable_name)::regclass = $1
        ORDER BY since DESC';
    of_partitions text := 'SELECT CASE WHEN bounds IS NULL AND has_table_privilege(oid, ''SELECT'')
            THEN oid::regclass ELSE $1 END AS relation, bounds[1]::bigint AS since, bounds[2]::bigint AS until
        FROM pg_class, regexp_match(pg_get_expr(relpartbound, 0), ''FROM \(''''?(\d+)''''?\) TO \(''''?(\d+)'') bounds
        WHERE oid IN (SELECT inhrelid FROM pg_inherits WHERE inhparent = $1 UNION SELECT $1::oid)
            AND CASE relkind WHEN ''r'' THEN pg_relation_size(oid) > 0 ELSE oid <> $1 END
        ORDER BY since DESC NULLS FIRST';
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
            EXECUTE format('SELECT FROM ONLY %I LIMIT 0', source.name);
            parts := CASE WHEN source.is_hypertable THEN of_chunks ELSE of_partitions END;
            FOR part IN EXECUTE parts USING source.name::regclass LOOP
                EXIT WHEN part.until <= newest OR clock_timestamp() > deadline;
                BEGIN
                    EXECUTE format(CASE WHEN source.is_hypertable THEN 'SELECT max(clock) FROM %s WHERE %s' ELSE
                        'WITH RECURSIVE last AS (
                        (SELECT itemid, clock FROM %1$s WHERE %2$s ORDER BY itemid DESC, clock DESC LIMIT 1)
                        UNION ALL SELECT next.* FROM last, LATERAL (SELECT itemid, clock FROM %1$s
                            WHERE %2$s AND itemid < last.itemid ORDER BY itemid DESC, clock DESC LIMIT 1) next
                        WHERE clock_timestamp() < $1) SELECT max(clock) FROM last' END,
                        part.relation, coalesce('clock >= ' || part.since || ' AND clock < ' || part.until, 'true'))
                    INTO latest USING deadline;
                    newest := greatest(newest, latest);

                    -- Only a rollback frees the locks, of which the server has too few for thousands of tables.
                    RAISE SQLSTATE 'ZD000';
                EXCEPTION WHEN SQLSTATE 'ZD000' THEN NULL;
                END;
            END LOOP;
        EXCEPTION WHEN undefined_table OR lock_not_available OR insufficient_privilege THEN
            IF source.is_vital THEN RAISE; END IF;
        END;
    END LOOP;
    PERFORM set_config(
        'zabbixdr.newest', newest || CASE WHEN clock_timestamp() < deadline THEN '' ELSE '|unfinished' END, false);
END $$
