-- Creates the native partitions that were made after the recovery's target, as the kept data has them.
CREATE TEMP TABLE partitions AS
SELECT name, part, range.first, range.next, relowner::regrole::text AS owner, coalesce(nspname, :'schema') AS space
FROM kept_tables JOIN value_tables USING (name) JOIN pg_class ON oid = format('%I.%I', :'schema', name)::regclass
    LEFT JOIN pg_namespace ON nspname = part_schema AND has_schema_privilege(relowner, pg_namespace.oid, 'CREATE'),
    LATERAL (SELECT
        substring(bound, 'FROM \(''?(-?\d+)')::bigint, substring(bound, 'TO \(''?(-?\d+)')::bigint) range (first, next)
WHERE periods IS NOT NULL AND range.next > :after
    AND range.first <= (SELECT greatest(max(last), :kept_end) FROM pieces WHERE pieces.name = value_tables.name)
    AND NOT EXISTS (
        SELECT FROM jsonb_to_recordset(periods) AS there ("From" bigint, "To" bigint)
        WHERE int8range("From", "To") && int8range(range.first, range.next));
SELECT count(*) > 0 AS lacks_partitions, string_agg(DISTINCT name, ',') AS guarded FROM partitions \gset
\if :lacks_partitions
    \i begin-guarded.sql

    -- While this waits for the table, Zabbix waits too.
    SET LOCAL lock_timeout = '10s';
    SELECT format('CREATE TABLE %I.%I PARTITION OF %I.%I FOR VALUES FROM (%s) TO (%s)',
            space, part, :'schema', name, first, next),
        format('ALTER TABLE %I.%I OWNER TO %s', space, part, owner)
    FROM partitions \gexec
    COMMIT;
    SELECT 'partition|' || to_json(part) FROM partitions;
\endif
