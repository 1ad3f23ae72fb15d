-- Makes a hypertable of a filled table. That runs the function by which it is partitioned, which may be the owner's.
-- Variables of psql: table, its quoted name with its schema; statement, the call of create_hypertable.
SELECT relowner::regrole AS owner, relnamespace::regnamespace AS path FROM pg_class WHERE oid = :'table'::regclass \gset
@restricted-call@
