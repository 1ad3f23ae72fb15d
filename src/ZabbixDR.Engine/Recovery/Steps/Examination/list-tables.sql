-- Lists the tables of a database as JSON, each with the table of which it is a partition or chunk, and its rows by the
-- last ANALYZE and by the statistics of the running server. After a failover, those begin at zero. TimescaleDB's own
-- tables are left out, and with them the compressed form of chunks. It reads only the catalog.
-- DataSurvey inserts find-unlogged.sql.
WITH RECURSIVE family (oid, root) AS (
    SELECT oid, oid FROM pg_class
    WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = oid)
    UNION SELECT inhrelid, root FROM pg_inherits JOIN family ON inhparent = family.oid
)
SELECT json_agg(json_build_object(
    'Name', format('%I.%I', space.nspname, own.relname),
    'Parent', CASE WHEN own.oid <> root THEN format('%I.%I', root_space.nspname, parent.relname) END,
    'IsUnlogged', own.oid IN (SELECT oid FROM (:unlogged) found),
    -- A chunk inherits from a plain table, and is in a schema of the extension.
    'IsChunk', own.oid <> root AND NOT own.relispartition AND EXISTS (
        SELECT FROM pg_depend JOIN pg_extension extension ON extension.oid = refobjid AND extname = 'timescaledb'
        WHERE classid = 'pg_namespace'::regclass AND objid = space.oid AND deptype = 'e'),
    'Analyzed', analyzed,
    'Live', CASE
        WHEN coalesce(pg_stat_get_last_analyze_time(own.oid), pg_stat_get_last_autoanalyze_time(own.oid),
            pg_stat_get_last_vacuum_time(own.oid), pg_stat_get_last_autovacuum_time(own.oid)) IS NULL
        THEN analyzed + pg_stat_get_tuples_inserted(own.oid) - pg_stat_get_tuples_deleted(own.oid)
        ELSE pg_stat_get_live_tuples(own.oid) END))
FROM family
    JOIN pg_class own USING (oid) JOIN pg_namespace space ON space.oid = own.relnamespace
    JOIN pg_class parent ON parent.oid = root JOIN pg_namespace root_space ON root_space.oid = parent.relnamespace,
    LATERAL (SELECT CASE WHEN own.relkind = 'r' THEN greatest(own.reltuples, 0)::bigint ELSE 0 END) _ (analyzed)
WHERE root_space.nspname !~ '^(pg_catalog$|information_schema$|_timescaledb_)'
