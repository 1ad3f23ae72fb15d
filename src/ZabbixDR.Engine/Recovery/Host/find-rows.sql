-- Collects the rows of Zabbix's configuration that have the number of a transaction, in the table "found". In a copy
-- from just before its commit, these are the old rows that it deleted, changed or locked: its changes count for
-- nothing, but PostgreSQL has left its number on each. In a copy from just after, they are those that it wrote or
-- locked. Variables of psql: xid, the transaction; schema, Zabbix's schema; those of describe-schema.sql.
SET jit = off;

-- The tables that others refer to come first.
CREATE TEMP TABLE tables AS
WITH RECURSIVE searched AS (
    SELECT oid, relname FROM pg_class own
    WHERE relkind = 'r' AND relnamespace = quote_ident(:'schema')::regnamespace AND has_table_privilege(oid, 'SELECT')
        AND NOT EXISTS (
            SELECT FROM pg_class named
            WHERE named.oid IN (own.oid, pg_partition_root(own.oid)) AND named.relname ~ :'unsearched')
), ranks (oid, rank) AS (
    SELECT oid, 0 FROM searched
    UNION SELECT conrelid, rank + 1 FROM ranks JOIN pg_constraint ON confrelid = ranks.oid
    WHERE contype = 'f' AND conrelid <> confrelid AND rank < 20
)
SELECT oid, relname::text, row_number() OVER (ORDER BY max(rank), relname) AS number
FROM searched JOIN ranks USING (oid) GROUP BY oid, relname;

-- A row that another transaction had locked meanwhile has a multixact instead.
CREATE TEMP TABLE found (
    id int GENERATED ALWAYS AS IDENTITY, relname text, place tid, state text DEFAULT 'deleted', content jsonb);
SELECT format(
    'INSERT INTO found (relname, place, content) SELECT %1$L, one.ctid, to_jsonb(one.*) FROM ONLY %2$s one '
        || 'WHERE xmin = %3$L OR xmax = %3$L '
        || 'OR CASE WHEN xmax <> ''0'' AND mxid_age(xmax) BETWEEN 1 AND %4$s THEN EXISTS ('
        || 'SELECT FROM pg_get_multixact_members(one.xmax) WHERE xid = %3$L AND mode IN (''upd'', ''nokeyupd'')) END',
    tables.relname, oid::regclass, :'xid', mxid_age(relminmxid))
FROM tables JOIN pg_class USING (oid) ORDER BY number \gexec
CREATE INDEX ON found (relname, place);
ANALYZE found;
