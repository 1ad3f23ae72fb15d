-- Makes the temporary table "came" for values of the copy. @table@ is their table.
LOCK TABLE :"schema".@table@ IN SHARE UPDATE EXCLUSIVE MODE;
SELECT json_build_array(format('%I.@table@', :'schema')) AS tables \gset
@refuse-functions@
@refuse-chunk-functions@
CREATE TEMP TABLE came (LIKE :"schema".@table@);
