-- Makes statements for OwnerQuery, which find the time of the newest value among some items that a running server
-- measures of itself every minute. They depend on no agent, and have an index. A clock that was ahead leaves values in
-- the future. They would hide an outage until then, so they do not count.
-- A statement plans and locks each partition of its period. So the periods begin with an hour, and grow to 100 days.
SELECT format(
    'SELECT max(greatest((SELECT clock FROM %1$s.history %2$s), (SELECT clock FROM %1$s.history_uint %2$s))) '
        || 'FROM unnest(%3$L::bigint[]) item',
    @literal,
    format('WHERE itemid = item AND clock > %s AND clock <= %s ORDER BY clock DESC LIMIT 1', @latest - age, until),
    items)
FROM (
    SELECT array_agg(itemid) FROM (
        SELECT itemid FROM @schema.items item JOIN @schema.hosts host USING (hostid)
            JOIN @schema.item_rtdata rtdata USING (itemid)
        WHERE key_ >= 'zabbix' AND key_ < 'zabbiy' AND item.type = 5 AND item.status = 0 AND rtdata.state = 0
            AND item.delay IN ('1m', '60s', '60') AND item.history NOT IN ('0', '0d')
            AND host.status = 0 AND host.maintenance_status = 0 AND NOT EXISTS (
                SELECT FROM @schema.item_preproc step WHERE step.itemid = item.itemid AND step.type IN (19, 20))
        ORDER BY itemid + 0 LIMIT 30) chosen
) sample (items), (
    SELECT age, @latest - lag(age, 1, 0) OVER (ORDER BY age)
    FROM unnest(ARRAY[3600, 86400, 864000] || ARRAY(SELECT generate_series(1, 40) * 8640000)) age
) periods (age, until)
WHERE items IS NOT NULL ORDER BY age
