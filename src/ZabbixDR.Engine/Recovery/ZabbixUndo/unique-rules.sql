-- What Zabbix's API keeps unique without an index: checkDuplicates and the rules "uniq" in ui/include/classes/api.
-- No two rows of a table may agree in "scope" and "name". Both are expressions on the row "one" and on what "joined"
-- adds, in which @ is Zabbix's schema. A null name means that the rule does not apply. Prototypes have flag 2.
CREATE TEMP VIEW unique_rules (relname, scope, name, joined) AS
SELECT *, '' FROM (VALUES
    -- The proxies of Zabbix 6.0 are hosts with status 5 or 6.
    ('hosts', 'host', 'CASE WHEN flags & 2 = 0 THEN status > 3 END'),
    ('hosts', 'name', 'CASE WHEN flags & 2 = 0 AND name <> '''' THEN status > 3 END'),
    -- An import finds objects by their uuid, which is unique for each kind across all templates (checkUuidDuplicates).
    -- It does not look for inherited or discovered objects.
    ('hosts', 'uuid', 'CASE WHEN status = 3 THEN nullif(uuid, '''') END'),
    ('hosts', 'uuid', 'CASE WHEN flags = 2 AND templateid IS NULL THEN nullif(uuid, '''') END'),
    ('items', 'uuid', 'CASE WHEN uuid <> '''' AND flags < 4 AND templateid IS NULL THEN flags END'),
    ('triggers', 'uuid', 'CASE WHEN uuid <> '''' AND flags < 4 AND templateid IS NULL THEN flags END'),
    ('graphs', 'uuid', 'CASE WHEN uuid <> '''' AND flags < 4 AND templateid IS NULL THEN flags END'),
    ('httptest', 'uuid', 'CASE WHEN templateid IS NULL THEN nullif(uuid, '''') END'),
    ('hstgrp', 'uuid', 'CASE WHEN uuid <> '''' THEN coalesce(to_jsonb(one.*)->>''type'', '''') END'),
    ('dashboard', 'uuid', 'nullif(uuid, '''')'),
    ('valuemap', 'uuid', 'nullif(uuid, '''')'),
    ('services', 'uuid', 'nullif(uuid, '''')'),
    ('items', 'hostid', 'key_'),
    ('items', 'hostid', 'nullif(inventory_link, 0)'),
    ('item_parameter', 'itemid', 'name'),
    ('hstgrp', 'name', 'coalesce(to_jsonb(one.*)->>''type'', '''')'),
    ('interface', 'hostid', 'CASE main WHEN 1 THEN type END'),
    ('dashboard', 'name', 'coalesce(templateid, 0)'),
    ('proxy_group', 'name', 'name'),
    ('userdirectory', 'name', 'nullif(name, '''')'),
    ('userdirectory_idpgroup', 'userdirectoryid', 'name'),
    ('userdirectory_media', 'userdirectoryid', 'ROW(mediatypeid, attribute)'),
    ('group_prototype', 'hostid', 'ROW(name, groupid)'),
    ('httpstep', 'httptestid', 'name'),
    ('httpstep', 'httptestid', 'no'),
    ('item_preproc', 'itemid', 'step'),
    ('lld_override', 'itemid', 'step'),
    ('media_type_param', 'mediatypeid', 'nullif(name, '''')'),
    ('expressions', 'regexpid', 'ROW(expression_type, expression)'),
    ('icon_mapping', 'iconmapid', 'ROW(inventory_link, expression)'),
    ('corr_operation', 'correlationid', 'type'),
    ('opcommand_grp', 'operationid', 'groupid'),
    ('opcommand_hst', 'operationid', 'coalesce(hostid, 0)'),
    ('opconditions', 'operationid', 'value'),
    ('report_user', 'reportid', 'userid'),
    ('report_usrgrp', 'reportid', 'usrgrpid'),
    ('rights', 'groupid', 'id'),
    ('service_status_rule', 'serviceid', 'ROW(type, limit_value, limit_status)'),
    ('sla_schedule', 'slaid', 'ROW(period_from, period_to)'),
    ('sla_excluded_downtime', 'slaid', 'ROW(period_from, period_to)'),
    ('tag_filter', 'usrgrpid', 'ROW(groupid, tag, value)'),
    ('maintenance_tag', 'maintenanceid', 'ROW(tag, operator, value)'),
    ('connector_tag', 'connectorid', 'ROW(tag, operator, value)'),
    ('host_tag', 'hostid', 'ROW(tag, value)'),
    ('item_tag', 'itemid', 'ROW(tag, value)'),
    ('trigger_tag', 'triggerid', 'ROW(tag, value)'),
    ('httptest_tag', 'httptestid', 'ROW(tag, value)'),
    ('service_tag', 'serviceid', 'ROW(tag, value)'),
    ('service_problem_tag', 'serviceid', 'ROW(tag, value)'),
    ('sla_service_tag', 'slaid', 'ROW(tag, value)'),
    ('sysmaps_element_tag', 'selementid', 'ROW(tag, value)'),
    ('optag', 'operationid', 'ROW(tag, value)'),
    ('lld_override_optag', 'lld_override_operationid', 'ROW(tag, value)')
) plain
UNION ALL VALUES
    -- An expression names its functions by their ids, which are new in a trigger that was made again.
    ('triggers', 'itemid', $$ROW(
        description, regexp_replace(expression || '|' || recovery_expression, '\{\d+\}', '{}', 'g'), ARRAY(
            SELECT ROW(used.itemid, used.name, used.parameter)
            FROM regexp_matches(expression || recovery_expression, '\{(\d{1,18})\}', 'g') WITH ORDINALITY found (id, n)
                JOIN @.functions used ON used.functionid = id[1]::bigint ORDER BY n))$$,
        'JOIN @.functions USING (triggerid)'),
    ('graphs', 'hostid', 'CASE WHEN one.flags & 2 = 0 THEN one.name END',
        'JOIN @.graphs_items USING (graphid) JOIN @.items USING (itemid)'),
    ('graphs', 'hostid', 'CASE WHEN items.flags & 2 = 2 THEN ROW(one.name, pg_temp.rule_of(to_jsonb(link.*))) END',
        'JOIN @.graphs_items USING (graphid) JOIN @.items USING (itemid) JOIN @.item_discovery link USING (itemid)'),
    ('hosts', 'one.host', 'CASE WHEN flags & 2 = 2 THEN pg_temp.rule_of(to_jsonb(link.*)) END',
        'JOIN @.host_discovery link USING (hostid)'),
    ('hosts', 'one.name', 'CASE WHEN flags & 2 = 2 THEN pg_temp.rule_of(to_jsonb(link.*)) END',
        'JOIN @.host_discovery link USING (hostid)');

CREATE FUNCTION pg_temp.rule_of(link jsonb) RETURNS text LANGUAGE sql IMMUTABLE AS
$$ SELECT coalesce(link->>'lldruleid', link->>'parent_itemid') $$;
