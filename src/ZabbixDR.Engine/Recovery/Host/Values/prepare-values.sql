-- Makes the temporary table "came" for values of the copy. @table@ is their table.
SET LOCAL session_replication_role = replica;
SET LOCAL lock_timeout = '1min';
SET LOCAL jit = off;
LOCK TABLE :"schema".@table@ IN SHARE UPDATE EXCLUSIVE MODE;
SELECT json_build_array(format('%I.@table@', :'schema')) AS tables \gset
@refuse-functions@
@refuse-chunk-functions@
CREATE TEMP TABLE came (LIKE :"schema".@table@);

-- An insert into a compressed chunk decompresses the rows around it. By default, it fails after 100,000.
SELECT format('SET LOCAL %s = 0', name) FROM pg_settings
WHERE name = 'timescaledb.max_tuples_decompressed_per_dml_transaction' \gexec
