-- The body of a block that runs named statements, each of which returns one value. One that fails, such as on a table
-- that is missing or locked, does not keep the others from running. A statement that returns a query (WITH) has that
-- run in its place. It may read thousands of partitions, so it is rolled back, which frees its locks.
-- Settings: zabbixdr.schema, an OID; zabbixdr.parts, a query for names and statements. The result: zabbixdr.answer.
DECLARE
    part record;
    value text;
    names text[] := '{}';
    results jsonb[] := '{}';
    failed jsonb := '{}';
    locked text[] := '{}';
BEGIN
    PERFORM set_config('search_path', current_setting('zabbixdr.schema')::oid::regnamespace::text, true);
    -- A recovery that pauses never releases its locks, so each part would wait in vain.
    IF pg_is_in_recovery() THEN PERFORM set_config('lock_timeout', '10ms', true); END IF;
    FOR part IN EXECUTE format('SELECT * FROM (%s) parts (name, statement)', current_setting('zabbixdr.parts')) LOOP
        BEGIN
            EXECUTE part.statement INTO value;
            IF value LIKE 'WITH %' THEN
                BEGIN
                    EXECUTE value INTO value;
                    RAISE SQLSTATE 'ZD000';
                EXCEPTION WHEN SQLSTATE 'ZD000' THEN NULL;
                END;
            END IF;
            results := results || value::jsonb;
            names := names || part.name::text;
        EXCEPTION WHEN OTHERS THEN
            failed := failed || jsonb_build_object(part.name, SQLERRM);
            IF SQLSTATE = '55P03' THEN locked := locked || part.name::text; END IF;
        END;
    END LOOP;
    PERFORM set_config('zabbixdr.answer', jsonb_build_object('Failed', failed, 'Locked', locked, 'Found',
        (SELECT coalesce(jsonb_object_agg(n, r), '{}') FROM unnest(names, results) pairs (n, r)))::text, false);
END
