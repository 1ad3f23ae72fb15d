-- The monitored host of Install-DrMonitoring: whether an enabled trigger action has somebody to tell, and which
-- addresses may send unencrypted results. Operation type 0 is a message, and 1 a script. Media are active at 0.
SELECT json_build_object(
    'HasAction', EXISTS (
        SELECT FROM @schema.actions action JOIN @schema.operations operation USING (actionid)
        WHERE action.eventsource = 0 AND action.status = 0 AND operation.recovery = 0
            AND (operation.operationtype = 1 OR EXISTS (
                SELECT FROM @schema.opmessage message, @schema.media JOIN @schema.media_type USING (mediatypeid)
                WHERE message.operationid = operation.operationid AND media.active = 0 AND media_type.status = 0
                    AND media.mediatypeid = coalesce(message.mediatypeid, media.mediatypeid)
                    AND media.userid IN (
                        SELECT userid FROM @schema.opmessage_usr WHERE operationid = operation.operationid
                        UNION SELECT userid FROM @schema.opmessage_grp JOIN @schema.users_groups USING (usrgrpid)
                        WHERE operationid = operation.operationid)))),
    'Senders', (
        SELECT value FROM @schema.hostmacro
        WHERE macro = '{$ZABBIXDR.SENDERS}' AND hostid IN (host.hostid, template.hostid) AND host.tls_accept & 1 = 1
        ORDER BY hostid = host.hostid DESC LIMIT 1))::text
FROM @schema.hosts host
    JOIN @schema.hosts_templates link USING (hostid)
    JOIN @schema.hosts template ON template.hostid = link.templateid
WHERE host.host = @host AND host.status = 0 AND template.host = 'ZabbixDR'
