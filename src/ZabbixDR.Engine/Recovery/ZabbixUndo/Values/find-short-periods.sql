-- Lists the storage periods that are too short for the newest restored value of an item, with the number of such items.
-- A macro counts as too short, because only the server resolves it. The global period does not override a zero.
-- The placeholders: schema; kind, history or trends; settings, a query for Zabbix's settings as JSON; items and clocks.
SELECT format('%s for %s', period, CASE count(*) WHEN 1 THEN 'item ' || min(itemid) ELSE count(*) || ' items' END)
FROM (@settings@) found (hk), unnest('{@items@}'::bigint[], '{@clocks@}'::int[]) restored (itemid, clock)
    JOIN @schema@.items USING (itemid),
    LATERAL (SELECT CASE WHEN hk->>'hk_@kind@_global' = '1' AND items.@kind@ !~ '^0+[smhdw]?$'
        THEN hk->>'hk_@kind@' ELSE items.@kind@ END) one (period),
    regexp_match(period, '^(\d+)([smhdw]?)$') parts
WHERE hk->>'hk_@kind@_mode' = '1' AND coalesce(extract(epoch FROM now()) - clock > parts[1]::numeric
    * CASE parts[2] WHEN 'm' THEN 60 WHEN 'h' THEN 3600 WHEN 'd' THEN 86400 WHEN 'w' THEN 604800 ELSE 1 END, TRUE)
GROUP BY period ORDER BY count(*) DESC
