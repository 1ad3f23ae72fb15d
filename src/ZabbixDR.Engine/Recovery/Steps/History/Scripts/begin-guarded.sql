-- Begins a transaction in which a superuser may use some of Zabbix's tables: their owner has put nothing there that
-- would run, and cannot do so until it ends. Zabbix goes on writing to them.
-- Variables of psql: guarded, their names with commas between; isolation.
SELECT json_agg(format('%I.%I', :'schema', name)) AS tables,
    string_agg(format('%I.%I', :'schema', name), ', ') AS locked
FROM unnest(string_to_array(:'guarded', ',')) name \gset
BEGIN ISOLATION LEVEL :isolation;
\set isolation 'READ COMMITTED'
LOCK TABLE :locked IN SHARE UPDATE EXCLUSIVE MODE;
@refuse-functions@
@refuse-chunk-functions@
