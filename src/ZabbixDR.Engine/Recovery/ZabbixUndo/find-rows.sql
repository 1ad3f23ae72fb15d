-- Finds the rows of Zabbix's configuration that have the number of a transaction. In a copy from just before its
-- commit, these are the old rows that it deleted, changed or locked: its changes count for nothing, but PostgreSQL has
-- left its number on each. In a copy from just after, they are those that it wrote or locked.
-- A standby has no temporary tables, so psql's variables get the result: places, the rows' ctids by the OID of their
-- table, as JSON; tables, a query for the searched tables; found, a query for the rows.
-- Variables of psql: xid, the transaction; searched, a condition on pg_class.
SET work_mem = '64MB';

-- The tables that others refer to come first. A row that another transaction had locked meanwhile has a multixact.
WITH RECURSIVE searched AS (
    SELECT oid, relname, relminmxid FROM pg_class
    WHERE relkind = 'r' AND relpersistence = 'p' AND (:searched) AND has_table_privilege(oid, 'SELECT')
), ranks (oid, rank) AS (
    SELECT oid, 0 FROM searched
    UNION SELECT conrelid, rank + 1 FROM ranks JOIN pg_constraint ON confrelid = ranks.oid
    WHERE contype = 'f' AND conrelid <> confrelid AND rank < 20
), numbered AS (
    SELECT *, row_number() OVER (ORDER BY rank, relname) AS number
    FROM searched JOIN (SELECT oid, max(rank) AS rank FROM ranks GROUP BY oid) highest USING (oid)
)
SELECT format('SELECT * FROM unnest(%L::oid[], %L::text[], %L::int[]) tables (oid, relname, number)',
        array_agg(oid), array_agg(relname), array_agg(number)) AS tables,
    string_agg(format(
        '(%1$s, ARRAY(SELECT ctid FROM ONLY %2$s one WHERE xmin = %3$L OR xmax = %3$L '
            || 'OR CASE WHEN xmax <> ''0'' AND mxid_age(xmax) BETWEEN 1 AND %4$s THEN EXISTS (SELECT FROM '
            || 'pg_get_multixact_members(one.xmax) WHERE xid = %3$L AND mode IN (''upd'', ''nokeyupd'')) END))',
        oid, oid::regclass, :'xid', mxid_age(relminmxid)), ', ') FILTER (WHERE pg_relation_size(oid) > 0) AS search
FROM numbered \gset

WITH hits AS MATERIALIZED (SELECT * FROM (VALUES :search) hits (relation, places))
SELECT coalesce(jsonb_object_agg(oid, places::text), '{}') AS places, concat_ws(' UNION ALL ',
    'SELECT NULL::text AS relname, NULL::tid AS place, NULL::jsonb AS content WHERE FALSE',
    string_agg(format('SELECT %L, ctid, to_jsonb(one.*) FROM ONLY %s one WHERE ctid = ANY (%L::tid[])',
        relname, oid::regclass, places), ' UNION ALL ')) AS found
FROM hits JOIN pg_class ON oid = relation::oid WHERE cardinality(places) > 0 \gset
