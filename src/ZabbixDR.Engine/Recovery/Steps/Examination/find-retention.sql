-- Parts for run-parts.sql: the jobs of extensions that may delete data, from the tables that this role owns. Each has a
-- name, and the statements that suspend and resume it. If they are known, it also has its table, and whether its next
-- run drops a part of that. pg_partman goes on making new partitions, also through pg_cron.
SELECT extname, format(
    $$SELECT coalesce(json_agg(
        json_build_object('Name', name, 'Suspend', suspend, 'Resume', resume, 'Table', parent, 'IsDue', is_due)
        ORDER BY name), '[]')
      FROM (%s) _ (name, suspend, resume, parent, is_due)$$, replace(query, '@table', own.oid::regclass::text))
FROM (VALUES
    ('pg_partman', 'part_config', $$SELECT format('pg_partman keeps %s of %s', retention, parent_table),
        format('UPDATE @table SET retention = NULL WHERE parent_table = %L', parent_table),
        format('UPDATE @table SET retention = %L WHERE parent_table = %L', retention, parent_table),
        parent_table, CASE WHEN retention !~ '^\d+\Z' AND epoch IN ('none', 'seconds') THEN EXISTS (
            SELECT FROM pg_class parent JOIN pg_inherits ON inhparent = parent.oid
                JOIN pg_class part ON part.oid = inhrelid,
                substring(pg_get_expr(part.relpartbound, part.oid), 'TO \(''?([^'')]+)') bound
            WHERE format('%s.%s', parent.relnamespace::regnamespace, parent.relname) = parent_table
                AND now() - retention::interval > CASE WHEN bound ~ '^\d+\Z' THEN to_timestamp(bound::numeric)
                    WHEN bound ~ '^\d{4}-' THEN bound::timestamptz END) END
        FROM @table WHERE retention IS NOT NULL$$),
    ('pg_cron', 'job', $$SELECT format('pg_cron job %s (%s)', jobid, left(command, 60)),
        format('UPDATE @table SET active = false WHERE jobid = %s', jobid),
        format('UPDATE @table SET active = true WHERE jobid = %s', jobid), NULL::text, NULL::bool
        FROM @table WHERE active AND command !~* '^\s*(call|select)\s+\S*run_maintenance(_proc)?\([^;]*\)[\s;]*\Z'$$),
    ('timescaledb', 'bgw_job', $$SELECT CASE WHEN proc_name = 'policy_retention'
            THEN format('TimescaleDB keeps %s of %s', config ->> 'drop_after' || CASE
                WHEN jsonb_typeof(config -> 'drop_after') = 'number' THEN ' s' ELSE '' END, table_name)
            ELSE format('TimescaleDB job %s (%s)', job.id, proc_name) END,
        format('UPDATE @table SET scheduled = false WHERE id = %s', job.id),
        format('SELECT alter_job(%s, scheduled => true)', job.id),
        quote_ident(schema_name) || '.' || quote_ident(table_name),
        CASE WHEN proc_name = 'policy_retention' AND config ? 'drop_after' THEN EXISTS (
            SELECT FROM timescaledb_information.chunks
            WHERE (hypertable_schema, hypertable_name) = (schema_name, table_name) AND CASE
                WHEN jsonb_typeof(config -> 'drop_after') = 'number'
                THEN range_end_integer <= extract(epoch FROM now()) - (config ->> 'drop_after')::numeric
                ELSE range_end <= now() - (config ->> 'drop_after')::interval END) END
        FROM @table job LEFT JOIN _timescaledb_catalog.hypertable ON hypertable.id = hypertable_id
        WHERE scheduled AND (proc_name = 'policy_retention' OR proc_schema !~ '^_timescaledb_')$$)
) known (extname, relname, query)
    JOIN pg_extension extension USING (extname)
    JOIN pg_depend ON refobjid = extension.oid AND classid = 'pg_class'::regclass AND deptype = 'e'
    JOIN pg_class own ON own.oid = objid AND own.relname = known.relname
WHERE pg_get_userbyid(relowner) = current_user
