-- Parts for run-parts.sql: what Zabbix's actions have done and still have to do. See PendingActions.cs.
-- Operation type 1 is a remote command. The column recovery is 1 for recovery operations, and 2 for those of updates.
SELECT name, format($$SELECT coalesce(json_agg(item), '[]') FROM (%s) _ (item)$$, query)
FROM (VALUES
    ('Running', $$SELECT json_build_object('Id', escalationid, 'Action', actionid, 'Event', coalesce(eventid, 0),
            'Step', esc_step, 'Update', change, 'Next', nextcheck, 'Status', status,
            'IsResolved', r_eventid IS NOT NULL,
            'HasCommand', EXISTS (
                SELECT FROM operations WHERE actionid = own.actionid AND operationtype = 1 AND CASE
                    WHEN change <> 0 THEN recovery = 2
                    ELSE recovery = 1 OR recovery = 0 AND (esc_step_to = 0 OR esc_step_to > own.esc_step) END),
            'Xmax', ARRAY(
                SELECT xmax::text::bigint FROM triggers WHERE triggerid = own.triggerid
                UNION ALL SELECT xmax::text::bigint FROM pg_class WHERE oid = 'problem'::regclass))
        FROM escalations own, coalesce(acknowledgeid, servicealarmid, 0) change ORDER BY escalationid$$),
    ('OpenProblems', $$SELECT eventid FROM problem WHERE r_eventid IS NULL$$),
    ('ResolvedProblems', $$SELECT eventid FROM problem WHERE r_eventid IS NOT NULL$$),
    ('StepsDone', $$SELECT json_build_object('Action', actionid, 'Event', eventid, 'Step', max(esc_step))
        FROM problem JOIN alerts USING (eventid) WHERE r_eventid IS NULL AND acknowledgeid IS NULL
        GROUP BY actionid, eventid$$),
    ('UnsentAlerts', $$SELECT alertid FROM alerts WHERE status IN (0, 3) ORDER BY alertid$$),
    ('NewTasks', $$SELECT json_build_object('Id', taskid, 'Type', type) FROM task WHERE type IN (2, 4) AND status = 1
        ORDER BY taskid$$)
) lists (name, query)
UNION ALL VALUES
    ('UpdatesRunCommands', $$SELECT to_json(EXISTS (
        SELECT FROM operations JOIN actions USING (actionid)
        WHERE operationtype = 1 AND recovery = 2 AND status = 0))$$),
    ('Age', $$SELECT extract(epoch FROM now())::bigint - max(lastaccess) FROM ha_node$$)
