-- Runs a statement that can call code of a table's owner. REFRESH runs its query as the view's owner, in a
-- security-restricted operation: the query can neither take the superuser's role back nor leave anything that runs
-- later, such as a deferred trigger. Before PostgreSQL 17, such a view cannot be temporary. The owner's code can change
-- the tables, so no later statement may use them.
-- Variables of psql: owner, the quoted role; statement, which only that role parses;
-- path, the table's quoted schema. The function by which Zabbix 7.0.0 to 7.0.4 partition auditlog calls another
-- one without its schema.
SELECT format('zabbixdr_%s', txid_current()) AS scratch \gset
SET LOCAL check_function_bodies = off;
SET LOCAL client_min_messages = warning;
CREATE SCHEMA :scratch AUTHORIZATION :owner;
SELECT format(
    'CREATE FUNCTION %I.run() RETURNS int LANGUAGE sql SET search_path = pg_catalog, %s, pg_temp AS %L',
    :'scratch', :'path', :'statement' || '; SELECT 1') \gexec
ALTER FUNCTION :scratch.run() OWNER TO :owner;
CREATE MATERIALIZED VIEW :scratch.result AS SELECT :scratch.run() WITH NO DATA;
ALTER MATERIALIZED VIEW :scratch.result OWNER TO :owner;
SET LOCAL ROLE :owner;
REFRESH MATERIALIZED VIEW :scratch.result;
DROP SCHEMA :scratch CASCADE;
