-- Parts for run-parts.sql: the jobs of extensions that may delete data, from the tables that this role owns. Each has a
-- name, and the statements that suspend and resume it. pg_partman goes on making new partitions, also through pg_cron.
SELECT extname, format(
    $$SELECT coalesce(json_agg(
        json_build_object('Name', name, 'Suspend', suspend, 'Resume', resume) ORDER BY name), '[]')
      FROM (%s) _ (name, suspend, resume)$$, replace(query, '@table', own.oid::regclass::text))
FROM (VALUES
    ('pg_partman', 'part_config', $$SELECT format('pg_partman keeps %s of %s', retention, parent_table),
        format('UPDATE @table SET retention = NULL WHERE parent_table = %L', parent_table),
        format('UPDATE @table SET retention = %L WHERE parent_table = %L', retention, parent_table)
        FROM @table WHERE retention IS NOT NULL$$),
    ('pg_cron', 'job', $$SELECT format('pg_cron job %s (%s)', jobid, left(command, 60)),
        format('UPDATE @table SET active = false WHERE jobid = %s', jobid),
        format('UPDATE @table SET active = true WHERE jobid = %s', jobid)
        FROM @table WHERE active AND command !~* '^\s*(call|select)\s+\S*run_maintenance(_proc)?\([^;]*\)[\s;]*\Z'$$),
    ('timescaledb', 'bgw_job', $$SELECT CASE WHEN proc_name = 'policy_retention'
            THEN format('TimescaleDB keeps %s of %s', config ->> 'drop_after' || CASE
                WHEN jsonb_typeof(config -> 'drop_after') = 'number' THEN ' s' ELSE '' END, table_name)
            ELSE format('TimescaleDB job %s (%s)', job.id, proc_name) END,
        format('UPDATE @table SET scheduled = false WHERE id = %s', job.id),
        format('SELECT alter_job(%s, scheduled => true)', job.id)
        FROM @table job LEFT JOIN _timescaledb_catalog.hypertable ON hypertable.id = hypertable_id
        WHERE scheduled AND (proc_name = 'policy_retention' OR proc_schema !~ '^_timescaledb_')$$)
) known (extname, relname, query)
    JOIN pg_extension extension USING (extname)
    JOIN pg_depend ON refobjid = extension.oid AND classid = 'pg_class'::regclass AND deptype = 'e'
    JOIN pg_class own ON own.oid = objid AND own.relname = known.relname
WHERE pg_get_userbyid(relowner) = current_user
