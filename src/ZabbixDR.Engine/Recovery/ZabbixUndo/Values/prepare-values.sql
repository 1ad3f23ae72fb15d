-- Makes the temporary table "slice" for values of the copy that must be compared. @table@ is their table.
-- The context of an error would quote a statement with hundreds of item ids.
\set SHOW_CONTEXT never
SET session_replication_role = replica;
SET jit = off;
SET work_mem = '64MB';
SET lock_timeout = 0;
CREATE TEMP TABLE slice (LIKE :"schema".@table@);
SELECT '["pg_temp.slice"]' AS tables \gset
@refuse-functions@

-- An insert into a compressed chunk decompresses the rows around it. By default, it fails after 100,000.
SELECT format('SET %s = 0', name) FROM pg_settings
WHERE name = 'timescaledb.max_tuples_decompressed_per_dml_transaction' \gexec

-- Returns the number of rows, or -1 if a lock is held. Zabbix queues behind a lock that waits, so the wait is short.
-- Autovacuum gives way after deadlock_timeout. A new chunk has no statistics, and would be scanned for each value.
CREATE FUNCTION pg_temp.attempt(statement text) RETURNS bigint LANGUAGE plpgsql
SET lock_timeout = '400ms' SET deadlock_timeout = '100ms' SET enable_nestloop = off SET enable_seqscan = off AS $$
DECLARE count bigint;
BEGIN
    EXECUTE statement;
    GET DIAGNOSTICS count = ROW_COUNT;
    RETURN count;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN RETURN -1;
END $$;
COMMIT AND CHAIN;
