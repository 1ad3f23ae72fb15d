-- Parts for run-parts.sql: for each table, what the housekeeper would delete beyond its routine work. That is data
-- which was two hours past its storage period when Zabbix last ran on it, or which is two days past it now.
-- It follows hk_history_update in src/zabbix_server/housekeeper/housekeeper_server.c: a global period does not override
-- a zero, and a hypertable with a global period loses whole chunks. A macro with a context is not resolved.
WITH sources (kind, query) AS (VALUES
    ('items', $$SELECT itemid, format('%s: %s (%s)', host, key_, period), period,
            'item' FROM items JOIN hosts USING (hostid)
            LEFT JOIN macros ON macros.hostid = items.hostid AND macros.macro = items.@subject
            LEFT JOIN globalmacro ON globalmacro.macro = items.@subject, options,
            coalesce(macros.value, globalmacro.value, items.@subject) own,
            LATERAL (SELECT CASE WHEN hk ->> 'hk_@subject_global' = '1' AND own !~ '^0+[smhdw]?\Z'
                THEN hk ->> 'hk_@subject' ELSE own END) _ (period)
        WHERE value_type = @type AND items.flags IN (0, 4) AND hosts.status IN (0, 1)
            AND NOT (@chunked AND hk ->> 'hk_@subject_global' = '1')
        UNION ALL SELECT 0, format('@table (%s)', hk ->> 'hk_@subject'), hk ->> 'hk_@subject', 'chunk' FROM options
        WHERE @chunked AND hk ->> 'hk_@subject_global' = '1'$$),
    ('table', $$SELECT 0, format('@table (%s)', period), period, CASE WHEN @chunked THEN 'chunk' ELSE 'item' END
        FROM options, coalesce(hk ->> 'hk_@subject_trigger', hk ->> 'hk_@subject') period$$)
), tables (name, subject, type, filter) AS (
    SELECT name, split_part(name, '_', 1), type, 'itemid = id'
    FROM (VALUES ('history', 0), ('history_str', 1), ('history_log', 2), ('history_uint', 3), ('history_text', 4),
        ('history_bin', 5), ('history_json', 6), ('trends', 0), ('trends_uint', 3)) _ (name, type)
    UNION ALL VALUES
        ('events', 'events', NULL::int, 'source = 0 AND object = 0
            AND NOT EXISTS (SELECT FROM problem WHERE problem.eventid = events.eventid)
            AND NOT EXISTS (SELECT FROM problem WHERE problem.r_eventid = events.eventid)'),
        ('service_alarms', 'services', NULL, 'true'),
        ('auditlog', 'audit', NULL, 'true')
)
-- The planner opens each partition of a table that a query names. So the settings decide first whether it is named.
SELECT name, replace(replace(replace(replace(format(
    $$SELECT CASE WHEN hk ->> 'hk_@subject_mode' IS DISTINCT FROM '1' THEN '[]' ELSE replace(%L, '@rows',
        CASE WHEN @chunked AND coalesce(hk ->> 'hk_@subject_global', '1') = '1' THEN 'SELECT NULL::int' ELSE %L END) END
    FROM (%s) options (hk)$$, format(
    $$WITH RECURSIVE options (hk) AS (%s), named (hostid, macro) AS (%s),
    linked (hostid, source, depth) AS (
        SELECT DISTINCT hostid, hostid, 0 FROM named
        UNION SELECT linked.hostid, templateid, depth + 1
        FROM linked JOIN hosts_templates ON hosts_templates.hostid = source
    ), macros AS (
        SELECT DISTINCT ON (named.hostid, named.macro) named.hostid, named.macro, value
        FROM named JOIN linked USING (hostid) JOIN hostmacro ON hostmacro.hostid = source
            AND hostmacro.macro = named.macro
        ORDER BY named.hostid, named.macro, depth, source
    ), edges AS MATERIALIZED (
        SELECT id, label, unit, greatest(0, routine - parts[1]::numeric * CASE parts[2]
            WHEN 'm' THEN 60 WHEN 'h' THEN 3600 WHEN 'd' THEN 86400 WHEN 'w' THEN 604800 ELSE 1 END)::int AS edge
        FROM (%s) periods (id, label, period, unit), regexp_match(period, '^(\d+)([smhdw]?)\Z') parts, options,
            (SELECT greatest(coalesce(max(lastaccess), extract(epoch FROM now())::int) - 7200,
                extract(epoch FROM now())::int - 172800) FROM ha_node) _ (routine)
        WHERE parts IS NOT NULL
    )
    SELECT coalesce(json_agg(json_build_object(
        'Subject', '@subject', 'Table', '@table', 'Id', id, 'Name', label, 'Oldest', oldest)), '[]')
    FROM (
        SELECT id, label, oldest FROM edges, LATERAL (SELECT CASE unit WHEN 'chunk' THEN (%s)
            ELSE (@rows) END OFFSET 0) _ (oldest)
        WHERE oldest IS NOT NULL ORDER BY id LIMIT @most) overdue$$,
    options,
    CASE WHEN type IS NULL THEN $$SELECT 0::bigint, '' WHERE false$$
        ELSE $$SELECT DISTINCT hostid, @subject FROM items WHERE value_type = @type AND left(@subject, 1) = '{'$$ END,
    query,
    CASE WHEN chunked THEN $$SELECT min(range_start_integer) FROM timescaledb_information.chunks
        WHERE hypertable_schema = current_schema AND hypertable_name = '@table' AND range_end_integer <= edge$$
        ELSE $$SELECT NULL::int$$ END),
    format('SELECT min(clock) FROM @table WHERE %s AND clock < edge', filter), options),
    '@subject', subject), '@table', name), '@type', coalesce(type, 0)::text), '@chunked', chunked::text)
FROM tables JOIN sources ON kind = CASE WHEN type IS NULL THEN 'table' ELSE 'items' END,
    -- From 7.4 on, each setting is a row. Its type is 2 for a number.
    (SELECT CASE WHEN EXISTS (
            SELECT FROM pg_attribute WHERE attrelid = to_regclass('config') AND attname = 'hk_history_mode')
        THEN $$SELECT to_jsonb(config) FROM config$$
        ELSE $$SELECT jsonb_object_agg(name, CASE type WHEN 2 THEN value_int::text ELSE value_str END)
            FROM settings$$ END) of_zabbix (options),
    LATERAL (SELECT to_regclass('timescaledb_information.chunks') IS NOT NULL AND EXISTS (
        SELECT FROM pg_inherits JOIN pg_class parent ON parent.oid = inhparent
        WHERE inhparent = to_regclass(name) AND parent.relkind = 'r')) _ (chunked)
WHERE to_regclass(name) IS NOT NULL
