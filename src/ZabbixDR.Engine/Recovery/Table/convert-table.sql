-- Makes a hypertable of a filled table. That runs the function by which it is partitioned, which may be the owner's.
-- REFRESH runs its query as the view's owner, in a security-restricted operation: the query can neither take the
-- superuser's role back nor leave anything that runs later, such as a deferred trigger. The owner's code can
-- change the table, so no later statement may use it.
-- Variable of psql: table, its quoted name with its schema.
SELECT relowner::regrole AS owner FROM pg_class WHERE oid = :'table'::regclass \gset
CREATE MATERIALIZED VIEW pg_temp.conversion AS SELECT @conversion@::text WITH NO DATA;
ALTER MATERIALIZED VIEW pg_temp.conversion OWNER TO :owner;
SET LOCAL ROLE :owner;
REFRESH MATERIALIZED VIEW pg_temp.conversion;
