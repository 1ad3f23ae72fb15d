-- Finds Zabbix's schema in the kept data. Every later question is asked as the owner of its tables.
-- Sets kept_schema, and kept_end: when a Zabbix server last reported there.
CREATE TEMP TABLE kept_schemas (number int GENERATED ALWAYS AS IDENTITY, line text);
\copy kept_schemas (line) FROM PROGRAM 'sh ask-kept schemas.sql'
CREATE TEMP TABLE kept_schema AS
SELECT name, owner
FROM kept_schemas, convert_from(decode(split_part(line, '|', 2), 'hex'), 'UTF8') name,
    substring(line, '^(?:[^|]*\|){3}(.*)') owner
WHERE owner <> ''
ORDER BY split_part(line, '|', 1)::oid = quote_ident(:'schema')::regnamespace DESC, name = :'schema' DESC, number
LIMIT 1;
SELECT $$CALL pg_temp.fail('the kept data has none of Zabbix''s tables, or their owner may not log in')$$
WHERE NOT EXISTS (SELECT FROM kept_schema) \gexec
SELECT name AS kept_schema, owner AS kept_owner FROM kept_schema \gset
\setenv PGUSER :kept_owner

-- The mistake may have been to drop one of the tables.
CREATE TEMP TABLE kept_tables (name text, part_schema text, part text, bound text);
SELECT format($$COPY (
    SELECT own.relname, nspname, part.relname, pg_get_expr(part.relpartbound, part.oid)
    FROM pg_class own LEFT JOIN pg_inherits ON inhparent = own.oid AND own.relkind = 'p'
        LEFT JOIN pg_class part ON part.oid = inhrelid LEFT JOIN pg_namespace space ON space.oid = part.relnamespace
    WHERE own.relnamespace = quote_ident(%L)::regnamespace AND own.relname = ANY (%L::name[])) TO STDOUT$$,
    :'kept_schema', array_agg(name) || '{ha_node, auditlog}'::text[])
FROM value_tables \g question.sql
\copy kept_tables FROM PROGRAM 'sh ask-kept'
DELETE FROM value_tables WHERE name NOT IN (SELECT name FROM kept_tables);

CREATE TEMP TABLE kept_reports (lastaccess int);
SELECT format('COPY %I.ha_node (lastaccess) TO STDOUT', :'kept_schema')
FROM kept_tables WHERE name = 'ha_node' \g question.sql
\copy kept_reports FROM PROGRAM 'sh ask-kept'
SELECT least(max(lastaccess), extract(epoch FROM now())::int) + 60 AS kept_end FROM kept_reports \gset
