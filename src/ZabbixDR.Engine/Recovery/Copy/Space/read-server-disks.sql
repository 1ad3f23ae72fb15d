-- Prints as JSON where this server would store rows, temporary tables and WAL, and how far its WAL can still grow.
-- It reads only catalogs. Variables of psql, as JSON arrays: tables, quoted names; tablespaces, '' for the default.
WITH RECURSIVE parts (oid) AS (
    SELECT to_regclass(name)::oid FROM json_array_elements_text(:'tables') name
    UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = parts.oid
), places AS (
    SELECT t.oid, spcname, t.oid = dattablespace AS is_default, current_setting('data_directory')
        || CASE spcname WHEN 'pg_default' THEN '/base' ELSE '/pg_tblspc/' || t.oid END AS path
    FROM pg_tablespace t, pg_database WHERE datname = current_database()
), used (oid) AS (
    SELECT reltablespace FROM pg_class WHERE relkind IN ('r', 'i')
        AND oid IN (TABLE parts UNION SELECT indexrelid FROM pg_index JOIN parts ON indrelid = parts.oid)
    UNION SELECT coalesce(oid, 0) FROM json_array_elements_text(:'tablespaces') name LEFT JOIN places ON spcname = name
), temporary AS (
    SELECT path FROM places WHERE quote_ident(spcname)
        = ANY (regexp_split_to_array(current_setting('temp_tablespaces'), '\s*,\s*'))
), held (bytes) AS (
    -- What the slot of an absent standby may hold. It is negative if there is no limit.
    SELECT pg_size_bytes(current_setting('max_slot_wal_keep_size'))
    WHERE EXISTS (SELECT FROM pg_replication_slots WHERE NOT active AND restart_lsn IS NOT NULL)
), backlog (bytes) AS (
    SELECT count(*) * pg_size_bytes(current_setting('wal_segment_size'))
    FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'
)
SELECT json_build_object(
    'Data', ARRAY(
        SELECT path FROM places WHERE oid IN (TABLE used)
            OR is_default AND (0::oid IN (TABLE used) OR NOT EXISTS (TABLE used))),
    'Temporary', ARRAY(TABLE temporary UNION SELECT path FROM places WHERE is_default AND NOT EXISTS (TABLE temporary)),
    'Wal', current_setting('data_directory') || '/pg_wal',
    'Backlog', bytes,

    -- Checkpoints recycle the WAL, unless a failing archiver or the slot of an absent standby holds it.
    'WalGrowth', CASE WHEN pg_is_in_recovery() OR NOT (
        EXISTS (SELECT FROM held WHERE bytes < 0)
        OR EXISTS (SELECT FROM pg_stat_archiver
            WHERE bytes > 0 AND last_failed_time > coalesce(last_archived_time, '-infinity')))
    THEN pg_size_bytes(current_setting('max_wal_size')) + pg_size_bytes(current_setting('wal_keep_size'))
        + coalesce((SELECT bytes FROM held WHERE bytes > 0), 0) - (SELECT sum(size)::bigint FROM pg_ls_waldir()) END)
FROM backlog;
