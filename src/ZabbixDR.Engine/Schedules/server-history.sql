SELECT timeline || ' ' || system_identifier || chr(10)
    || coalesce(encode(pg_read_binary_file('pg_wal/' || timeline || '.history', 0, 16777216, true), 'escape'), '')
FROM pg_control_system(), left(pg_walfile_name(pg_current_wal_lsn()), 8) AS timeline
