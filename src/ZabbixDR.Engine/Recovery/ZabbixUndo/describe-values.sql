-- Functions that write a value of a preview as Zabbix's frontend does. They read only the tables that
-- examine-deleted.sql has checked for functions of their owner. PL/pgSQL keeps its plans from row to row.
CREATE INDEX ON present USING hash (key);

-- The database already has the undone state. For the state before, "present" has the changed and the removed rows.
CREATE FUNCTION pg_temp.row_of(source regclass, own text, id text, is_present bool) RETURNS jsonb
LANGUAGE plpgsql STABLE STRICT AS $$
    DECLARE
        one jsonb;
    BEGIN
        IF id !~ '^[0-9]{1,18}$' THEN
            RETURN NULL;
        ELSIF is_present THEN
            SELECT content INTO one FROM present WHERE key = jsonb_build_object(own, id::bigint)
                AND relname = (SELECT pg_class.relname::text COLLATE "default" FROM pg_class WHERE oid = source);
        END IF;
        IF one IS NULL THEN
            EXECUTE format('SELECT to_jsonb(one.*) FROM %s one WHERE %I = %L', source, own, id) INTO one;
        END IF;
        RETURN one;
    END$$;

-- A stored expression has the id of each function, as in {301}>5. The first $ of the function's parameters stands for
-- its item (resolveTriggerExpressions in CMacrosResolver.php). Text in quotes stays as it is.
CREATE FUNCTION pg_temp.expression_of(schema text, content jsonb, field text, is_present bool) RETURNS text
LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN (
    SELECT string_agg(coalesce(
        (call->>'name') || '(' || overlay(call->>'parameter' PLACING '/' || (host->>'host') || '/' || (item->>'key_')
            FROM nullif(strpos(call->>'parameter', '$'), 0) FOR 1) || ')', part[1]), '' ORDER BY number)
    FROM regexp_matches(content->>field, '"(?:[^"\\]|\\.)*"|\{[0-9]+\}|[^"{]+|.', 'g')
            WITH ORDINALITY parts (part, number)
        LEFT JOIN pg_temp.row_of(format('%I.functions', schema)::regclass, 'functionid',
            substring(part[1], '^\{([0-9]+)\}$'), is_present) call ON call->'triggerid' = content->'triggerid',
        pg_temp.row_of(format('%I.items', schema)::regclass, 'itemid', call->>'itemid', is_present) item,
        pg_temp.row_of(format('%I.hosts', schema)::regclass, 'hostid', item->>'hostid', is_present) host);
END$$;

-- The name of the row that a foreign key refers to. Many hosts have an item or a trigger of the same name.
CREATE FUNCTION pg_temp.name_of(relname text, content jsonb, field text, is_present bool) RETURNS text
LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN (
    SELECT CASE WHEN parent IN ('items', 'triggers', 'graphs') THEN coalesce(pg_temp.host_of(one) || ': ', '')
        ELSE '' END || CASE parent
            WHEN 'hosts' THEN one->>'host' WHEN 'users' THEN one->>'username' WHEN 'triggers' THEN one->>'description'
            WHEN 'interface' THEN (one->>CASE one->>'useip' WHEN '1' THEN 'ip' ELSE 'dns' END) || ':' || (one->>'port')
            ELSE nullif(one->>'name', '') END
    FROM all_keys, pg_temp.row_of(target, targets[1], content->>field, is_present) one
    WHERE child = relname AND columns = ARRAY[field] AND kind <> 'own' AND content @> applies LIMIT 1);
END$$;

-- A tag, a step or a dependency means nothing without the object that it belongs to. The preview has a column for the
-- host, so only another host is named.
CREATE FUNCTION pg_temp.parents_of(relname text, content jsonb) RETURNS text
LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN (
    SELECT string_agg(words || CASE WHEN starts_with(name, own) THEN substr(name, length(own) + 1) ELSE name END,
        '' ORDER BY number)
    FROM (
        VALUES (1, 'itemid', ' of item '), (2, 'triggerid', ' of trigger '), (3, 'triggerid_down', ' of trigger '),
            (4, 'triggerid_up', ' on trigger '), (5, 'graphid', ' in graph '), (6, 'httptestid', ' of web scenario ')
    ) parents (number, field, words), pg_temp.name_of(relname, content, field, TRUE) name,
        concat(pg_temp.host_of(content), ': ') own
    WHERE content ? field);
END$$;

CREATE FUNCTION pg_temp.text_of(schema text, relname text, content jsonb, field text, is_present bool) RETURNS text
LANGUAGE plpgsql STABLE STRICT AS $$ BEGIN RETURN (
    SELECT coalesce(
        CASE WHEN relname = 'triggers' AND field IN ('expression', 'recovery_expression')
            THEN pg_temp.expression_of(schema, content, field, is_present) END,
        (SELECT word FROM words WHERE place = ARRAY[relname, field] AND code = content->>field LIMIT 1),
        pg_temp.name_of(relname, content, field, is_present), content->>field, 'none'));
END$$;
