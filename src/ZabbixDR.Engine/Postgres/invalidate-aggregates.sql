-- Tells the continuous aggregates of a hypertable that a period has new rows. Up to TimescaleDB 2.22 a trigger does
-- that, and no trigger runs in this session. Variables of psql: has_timescaledb; schema; name, the table; first and
-- next, the period.
\if :has_timescaledb
INSERT INTO _timescaledb_catalog.continuous_aggs_hypertable_invalidation_log
SELECT hypertable.id, :first, :next - 1
FROM _timescaledb_catalog.hypertable JOIN pg_trigger ON tgrelid = to_regclass(format('%I.%I', schema_name, table_name))
WHERE schema_name = :'schema' AND table_name = :'name' AND tgname = 'ts_cagg_invalidation_trigger';
\endif
