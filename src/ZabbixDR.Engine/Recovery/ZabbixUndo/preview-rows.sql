-- Prints what was just written, and what is in its way, as lines of JSON. No secret leaves the server.
WITH written (action, relname, content, field, present, old, conflict) AS (
    SELECT 'Revert', relname, deleted.content, name, present.content, deleted.content,
        CASE WHEN is_conflict THEN 'it was changed again since, and only -Force overwrites that' END
    FROM fields JOIN present USING (relname, key) JOIN deleted USING (id, relname)
    WHERE format('%s.%s', relname, name) !~ :'derived'

    -- A whole row is shown by its main field.
    UNION ALL SELECT (ARRAY['Restore', 'Revert', 'Remove'])[operation], relname, content, (
            SELECT name FROM unnest('{key_, expression, host, username, params, ip, sendto, permission, value, name,
                templateid, groupid, usrgrpid}'::text[]) name WHERE content->>name <> '' LIMIT 1),
        CASE operation WHEN 3 THEN content END, CASE WHEN operation < 3 THEN content END, NULL
    FROM restored
    WHERE (operation <> 2 OR NOT :is_whole)
        AND relname !~ ALL (ARRAY[:'recorded', '_discovery$|^(functions|profiles)$'])
), masked AS (
    SELECT *, field ~ 'passw|passphrase|secret|psk|token|private_?key|session_key|community|^(headers|posts|image)$'
        OR field IN ('query_fields', 'exec_params') OR field = 'sendto' AND concat(present, old) ~ '://'
        OR field ~ '^value' AND (
            relname ~ '^(media_type_param|script_param|item_parameter|http\w+_field)$'
            OR relname ~ 'macro$' AND '1' IN (coalesce(present->>'type', ''), coalesce(old->>'type', ''))
            OR concat(present->>'macro', old->>'macro', content->>'name')
                ~* 'pass|pwd|secret|token|key|community|auth|priv|psk')
        AS is_secret
    FROM written
)
SELECT to_jsonb(shown.*)
    || jsonb_build_object('Action', array_position('{Restore, Revert, Remove, Conflict}', "Action") - 1)
FROM (
    SELECT action, pg_temp.host_of(content), CASE relname
            WHEN 'hosts_templates' THEN concat('link to template ', (
                SELECT host FROM :"schema".hosts WHERE hostid = (content->>'templateid')::bigint))
            WHEN 'hosts_groups' THEN concat('membership of group ', (
                SELECT name FROM :"schema".hstgrp WHERE groupid = (content->>'groupid')::bigint))
            ELSE concat(pg_temp.label(relname, content), pg_temp.parents_of(relname, content)) END,
        field, texts[1], texts[2], texts[3], texts[4], conflict
    FROM masked, LATERAL (
        SELECT array_agg(CASE WHEN is_secret AND stored <> '' THEN '******'
            ELSE regexp_replace(regexp_replace(value, '((?:^|://)[^/:@\s]*:)[^/\s]*@', '\1******@', 'g'),
                '([?&][\w-]*(?:token|key|secret|pass|sig|auth)[\w-]*=)[^&\s]*', '\1******', 'gi') END ORDER BY number)
        FROM (
            VALUES (1, present->>field, present->>field), (2, old->>field, old->>field),
                (3, present->>field, pg_temp.text_of(:'schema', relname, present, field, TRUE)),
                (4, old->>field, pg_temp.text_of(:'schema', relname, old, field, FALSE))
        ) sides (number, stored, value)) sides (texts)
    UNION ALL SELECT DISTINCT 'Conflict', host, '', NULL, NULL, NULL, NULL, NULL, obstacle FROM obstacles
    UNION ALL SELECT 'Conflict', NULL, '', NULL, NULL, NULL, NULL, NULL, conflict || ' was changed again since'
    FROM conflicts WHERE NOT is_of_field
) shown ("Action", "Host", "Object", "Field", "Present", "Restored", "PresentText", "RestoredText", "Conflict")
ORDER BY "Conflict" IS NULL, "Action" = 'Restore', "Host", "Object", "Field";
