-- A row as a user knows it.
CREATE FUNCTION pg_temp.label(relname text, content jsonb) RETURNS text LANGUAGE sql IMMUTABLE AS $$
    SELECT concat_ws(' ', CASE relname
        WHEN 'hosts' THEN CASE content->>'status' WHEN '3' THEN 'template' ELSE 'host' END
        WHEN 'hstgrp' THEN 'group' WHEN 'usrgrp' THEN 'user group' WHEN 'sysmaps' THEN 'map'
        WHEN 'hostmacro' THEN 'macro' WHEN 'globalmacro' THEN 'macro' WHEN 'httptest' THEN 'web scenario'
        WHEN 'hosts_templates' THEN 'template link' WHEN 'item_preproc' THEN 'preprocessing step'
        WHEN 'host_inventory' THEN 'inventory' WHEN 'trigger_depends' THEN 'dependency'
        WHEN 'graphs_items' THEN 'graph item' WHEN 'httpstep' THEN 'step'
        WHEN 'drules' THEN 'discovery rule' WHEN 'config' THEN 'the settings' WHEN 'media_type' THEN 'media type'
        ELSE CASE WHEN relname ~ '^(item|trigger|graph|user|action|maintenance|service|script|setting)s$'
            THEN left(relname, -1) WHEN relname ~ '_tag$' THEN 'tag' ELSE relname END END,
        coalesce(
            CASE relname WHEN 'users' THEN content->>'username' WHEN 'triggers' THEN content->>'description' END,
            content->>'host', nullif(content->>'name', ''), content->>'macro', content->>'tag'))
$$;

-- Many hosts have the same macro, tag or item. PL/pgSQL plans a query only when it runs it, and by then the tables
-- were checked for functions of their owner.
SELECT format('CREATE FUNCTION pg_temp.owner_of(content jsonb) RETURNS jsonb LANGUAGE plpgsql STABLE AS %L', format($$
    DECLARE
        key text := (SELECT name FROM unnest(
            '{hostid, itemid, triggerid, triggerid_down, graphid, httptestid, interfaceid}'::text[]) name
            WHERE content->>name ~ '^[0-9]{1,18}$' LIMIT 1);
        id bigint := content->>key;
    BEGIN
        IF key ~ '^trigger' THEN
            SELECT 'itemid', itemid INTO key, id FROM %1$I.functions WHERE triggerid = id;
        ELSIF key = 'graphid' THEN
            SELECT 'itemid', itemid INTO key, id FROM %1$I.graphs_items WHERE graphid = id;
        END IF;
        IF key = 'itemid' THEN
            SELECT hostid INTO id FROM %1$I.items WHERE itemid = id;
        ELSIF key = 'httptestid' THEN
            SELECT hostid INTO id FROM %1$I.httptest WHERE httptestid = id;
        ELSIF key = 'interfaceid' THEN
            SELECT hostid INTO id FROM %1$I.interface WHERE interfaceid = id;
        END IF;
        RETURN (SELECT jsonb_build_object('host', host, 'status', status) FROM %1$I.hosts WHERE hostid = id);
    END$$, :'schema')) \gexec
CREATE FUNCTION pg_temp.host_of(content jsonb) RETURNS text LANGUAGE sql STABLE AS
$$ SELECT pg_temp.owner_of(content)->>'host' $$;
CREATE FUNCTION pg_temp.full_label(relname text, content jsonb) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT concat_ws(' of ', pg_temp.label(relname, content), (
        SELECT pg_temp.label('hosts', owner) FROM pg_temp.owner_of(content) owner
        WHERE relname <> 'hosts' AND owner IS NOT NULL))
$$;
