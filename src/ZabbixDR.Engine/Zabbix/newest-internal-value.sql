-- The time of the newest value among some items that a running server measures of itself every minute. They depend on
-- no agent, and have an index. The result is empty if there is no such item, or none has a value here. A clock that was
-- ahead leaves values in the future. They would hide an outage until then, so they do not count.
SELECT coalesce(max(greatest(
    (SELECT clock FROM @schema.history WHERE itemid = sample.itemid AND clock <= @latest ORDER BY clock DESC LIMIT 1),
    (SELECT clock FROM @schema.history_uint WHERE itemid = sample.itemid AND clock <= @latest
        ORDER BY clock DESC LIMIT 1)))::text, '')
FROM (
    SELECT itemid FROM @schema.items item JOIN @schema.hosts host USING (hostid)
        JOIN @schema.item_rtdata rtdata USING (itemid)
    WHERE item.type = 5 AND item.status = 0 AND rtdata.state = 0 AND item.delay IN ('1m', '60s', '60')
        AND item.history NOT IN ('0', '0d') AND host.status = 0 AND host.maintenance_status = 0
        AND NOT EXISTS (SELECT FROM @schema.item_preproc step WHERE step.itemid = item.itemid AND step.type IN (19, 20))
    ORDER BY itemid LIMIT 30) sample
