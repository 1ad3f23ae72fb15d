-- Compresses a chunk as its owner, as the policy does. A superuser would have to lock the hypertable meanwhile.
-- Variable of psql: chunk, its OID.

-- The chunk is truncated at the end. Its readers queue behind the wait for that lock, so the wait is short. Autovacuum
-- gives way after deadlock_timeout.
SET lock_timeout = '2s';
SET deadlock_timeout = '100ms';
\set SHOW_CONTEXT never
BEGIN;
SELECT relowner::regrole AS owner, 'pg_catalog' AS path,
    format('SELECT %s.compress_chunk(%L::regclass, true)', extnamespace::regnamespace, :chunk) AS statement
FROM pg_class, pg_extension WHERE pg_class.oid = :chunk AND extname = 'timescaledb' \gset
@restricted-call@
COMMIT;

-- If the chunk had compressed rows already, the new ones are only deleted from it, which frees no space.
SELECT format('VACUUM %s', :chunk::regclass) WHERE pg_relation_size(:chunk) > 0 \gexec
SELECT format('REINDEX TABLE %s', :chunk::regclass)
WHERE pg_relation_size(:chunk) = 0 AND pg_indexes_size(:chunk) > pg_size_bytes('1MB') \gexec
