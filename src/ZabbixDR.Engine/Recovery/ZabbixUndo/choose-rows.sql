-- Chooses the rows to put back: those that went with the wanted hosts or links, and would not have gone without them
-- too. Changes only temporary tables, which are those of examine-deleted.sql.
-- Variables of psql: wanted and others, the ids of the hosts or links that shall come back and that stay away;
-- everything, whether all rows of the transaction are wanted.

-- What goes with what. "always": the effect goes with the cause. "last": with the last of its causes, as a graph goes
-- with its last item. "never": it is only changed.
INSERT INTO edges
SELECT referred AS cause, id AS effect, CASE kind WHEN 'axis' THEN 'never' ELSE 'always' END AS rule
FROM refs WHERE referred IS NOT NULL
UNION ALL SELECT unnest(needs), id, 'always' FROM deleted
UNION ALL SELECT refs.id, referred, rule
FROM refs JOIN keys USING (key) JOIN deleted whole ON whole.id = referred AND state = 'deleted' JOIN (VALUES
    ('functions', 'triggerid', 'always'), ('host_discovery', 'hostid', 'always'),
    ('item_discovery', 'itemid', 'always'), ('trigger_discovery', 'triggerid', 'always'),
    ('graph_discovery', 'graphid', 'always'), ('graphs_items', 'graphid', 'last'),
    ('group_discovery', 'groupid', 'last'), ('sysmap_element_trigger', 'selementid', 'last'),
    ('opcommand_hst', 'operationid', 'last'), ('optemplate', 'operationid', 'last'),
    ('lld_override_optemplate', 'lld_override_operationid', 'last')
) parts (part, own, rule) ON part = child AND columns = ARRAY[own];
ANALYZE edges;

-- What stays away: it belongs to another host, or to something that was deleted since.
INSERT INTO orphans
SELECT refs.id, key FROM refs JOIN deleted own USING (id) LEFT JOIN deleted whole ON whole.id = referred
WHERE kind = 'cascade' AND NOT refs.is_there AND NOT own.is_there AND coalesce(whole.state, 'changed') = 'changed';
INSERT INTO away SELECT id, bool_or(is_gone) FROM (
    SELECT unnest(:'others'::int[]), FALSE UNION ALL SELECT id, TRUE FROM orphans
    UNION ALL SELECT id, TRUE FROM deleted WHERE state = 'changed' AND NOT is_there
) causes (id, is_gone) GROUP BY id;
DO $$ BEGIN
    LOOP
        ANALYZE away;
        INSERT INTO away
        SELECT effect, bool_or(is_gone) FROM away JOIN deleted USING (id) JOIN edges ON cause = id
        WHERE NOT is_there AND NOT EXISTS (SELECT FROM away known WHERE known.id = effect)
            AND (rule = 'always' OR rule = 'last' AND NOT EXISTS (
                SELECT FROM edges other WHERE other.effect = edges.effect AND other.rule = 'last'
                    AND NOT EXISTS (SELECT FROM away known WHERE known.id = other.cause)))
        GROUP BY effect;
        EXIT WHEN NOT FOUND;
    END LOOP;
END $$;

INSERT INTO concerned
WITH RECURSIVE reached (id) AS (
    SELECT id FROM deleted
    WHERE id IN (SELECT unnest(:'wanted'::int[])) OR :'everything' AND state = 'deleted' AND NOT is_there
    UNION SELECT id FROM changes JOIN deleted USING (id) WHERE is_there
    UNION SELECT effect FROM reached JOIN edges ON cause = id
)
TABLE reached;
INSERT INTO chosen SELECT id FROM concerned EXCEPT SELECT id FROM away;
INSERT INTO chosen
SELECT DISTINCT referred FROM chosen JOIN refs USING (id) JOIN deleted hg ON hg.id = referred AND state = 'group';
ANALYZE chosen, concerned;
CREATE OR REPLACE TEMP VIEW missing AS SELECT * FROM deleted JOIN chosen USING (id) WHERE NOT is_there;

-- The tables with existing rows that may be changed or removed. The others only get new rows.
CREATE OR REPLACE TEMP VIEW overwritten AS
SELECT relname FROM inserted UNION SELECT relname FROM deleted JOIN chosen USING (id) WHERE is_there;

CREATE OR REPLACE TEMP VIEW impossible (problem, is_all) AS
SELECT format('Host %s cannot come back without the host or rule that discovered it. Restore that first.',
    content->>'host'), NOT EXISTS (SELECT FROM chosen WHERE id = ANY (:'wanted'::int[]))
FROM deleted JOIN away USING (id) WHERE id = ANY (:'wanted'::int[]);
SELECT format('DO %L', format('BEGIN RAISE EXCEPTION ''%%'', %L; END', problem))
FROM impossible WHERE is_all LIMIT 1 \gexec
INSERT INTO warnings SELECT problem FROM impossible;
INSERT INTO warnings
SELECT format('Host group %s was deleted since. It %s back, without user rights.', content->>'name', :'is')
FROM missing WHERE state = 'group';
INSERT INTO warnings
SELECT format('Host group %s was created anew since. The hosts are in the new one.', content->>'name')
FROM deleted JOIN chosen USING (id) WHERE relname = 'hstgrp' AND id IN (SELECT id FROM twins);
INSERT INTO warnings
SELECT DISTINCT format('Proxy or proxy group %s was created anew since. The new one monitors the hosts.',
    content->>'proxy name')
FROM missing WHERE content ? 'proxy is new';
INSERT INTO warnings
SELECT format('Rows of %s that were not restored: %s. What they belonged to in %s was deleted since.',
    child, count(DISTINCT id), parent)
FROM orphans JOIN concerned USING (id) JOIN keys USING (key) GROUP BY child, parent ORDER BY child, parent;
INSERT INTO warnings
SELECT format('%s that also need a host that is still deleted: %s. They come back with it.', what, count(*))
FROM deleted JOIN concerned USING (id) JOIN away USING (id) JOIN (VALUES
    ('triggers', 'Triggers'), ('trigger_depends', 'Trigger dependencies'), ('sysmaps_links', 'Links on maps'),
    ('hosts_templates', 'Links to templates')) shared (relname, what) USING (relname)
WHERE NOT is_gone AND NOT is_there GROUP BY what ORDER BY what;

-- What came from a template that lacks it now becomes the host's own, as when a template is unlinked.
WITH dangling AS (
    DELETE FROM refs WHERE kind IN ('reset', 'axis') AND NOT is_there AND id IN (TABLE chosen)
        AND NOT EXISTS (SELECT FROM chosen WHERE chosen.id = referred)
    RETURNING id, key
)
INSERT INTO emptied SELECT id, child, columns[1], mode FROM dangling JOIN keys USING (key);
UPDATE deleted SET content = content || patch FROM (
    SELECT id, jsonb_object_agg(name, value) AS patch FROM (
        SELECT id, own, NULL FROM emptied
        UNION ALL SELECT id, mode, 0 FROM emptied WHERE mode IS NOT NULL
    ) changes (id, name, value) GROUP BY id
) patches WHERE patches.id = deleted.id;
INSERT INTO warnings
SELECT format('Rows of %s that belong to the host itself now: %s. Its template no longer has them.', child, count(*))
FROM emptied WHERE own = 'templateid' GROUP BY child ORDER BY child;
