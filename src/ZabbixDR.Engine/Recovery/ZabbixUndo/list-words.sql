-- The frontend's words for the codes of each column (ui/include/defines.inc.php). Columns of the same name differ
-- between tables, so each is listed as TABLE.COLUMN. A code that is not listed stays a number.
CREATE TEMP TABLE words AS
SELECT string_to_array(name, '.') AS place, code, word FROM (VALUES
    ('{hosts.status, items.status, triggers.status, actions.status, httptest.status, drules.status, token.status,
        media_type.status, report.status, correlation.status, usrgrp.users_status, media.active}',
        '{"0": "Enabled", "1": "Disabled"}'),
    ('{sla.status, module.status, connector.status}', '{"0": "Disabled", "1": "Enabled"}'),
    ('{hosts.discover, items.discover, triggers.discover, graphs.discover}', '{"0": "Yes", "1": "No"}'),
    ('{hosts.monitored_by}', '{"0": "Server", "1": "Proxy", "2": "Proxy group"}'),
    ('{hosts.tls_connect, proxy.tls_connect}', '{"1": "No encryption", "2": "PSK", "4": "Certificate"}'),
    ('{proxy.operating_mode}', '{"0": "Active", "1": "Passive"}'),
    ('{host_inventory.inventory_mode}', '{"0": "Manual", "1": "Automatic"}'),
    ('{interface.type}', '{"1": "Agent", "2": "SNMP", "3": "IPMI", "4": "JMX"}'),
    ('{interface.useip}', '{"0": "DNS", "1": "IP"}'),
    ('{hostmacro.type, globalmacro.type}', '{"0": "Text", "1": "Secret text", "2": "Vault secret"}'),
    ('{items.type}', '{"0": "Zabbix agent", "2": "Zabbix trapper", "3": "Simple check", "5": "Zabbix internal",
        "7": "Zabbix agent (active)", "9": "Web monitoring", "10": "External check", "11": "Database monitor",
        "12": "IPMI agent", "13": "SSH agent", "14": "TELNET agent", "15": "Calculated", "16": "JMX agent",
        "17": "SNMP trap", "18": "Dependent item", "19": "HTTP agent", "20": "SNMP agent", "21": "Script",
        "22": "Browser", "23": "Nested"}'),
    ('{items.value_type}', '{"0": "Numeric (float)", "1": "Character", "2": "Log", "3": "Numeric (unsigned)",
        "4": "Text", "5": "Binary", "6": "JSON"}'),
    ('{item_preproc.type}', '{"1": "Custom multiplier", "2": "Right trim", "3": "Left trim", "4": "Trim",
        "5": "Regular expression", "6": "Boolean to decimal", "7": "Octal to decimal", "8": "Hexadecimal to decimal",
        "9": "Simple change", "10": "Change per second", "11": "XML XPath", "12": "JSONPath", "13": "In range",
        "14": "Matches regular expression", "15": "Does not match regular expression", "16": "Check for error in JSON",
        "17": "Check for error in XML", "18": "Check for error using regular expression", "19": "Discard unchanged",
        "20": "Discard unchanged with heartbeat", "21": "JavaScript", "22": "Prometheus pattern",
        "23": "Prometheus to JSON", "24": "CSV to JSON", "25": "Replace", "26": "Check for not supported value",
        "27": "XML to JSON", "28": "SNMP walk value", "29": "SNMP walk to JSON", "30": "SNMP get value"}'),
    ('{item_preproc.error_handler}', '{"0": "Default", "1": "Discard value", "2": "Set value to",
        "3": "Set error to"}'),
    ('{triggers.type}', '{"0": "Single", "1": "Multiple"}'),
    ('{triggers.recovery_mode}', '{"0": "Expression", "1": "Recovery expression", "2": "None"}'),
    ('{triggers.correlation_mode}', '{"0": "All problems", "1": "All problems if tag values match"}'),
    ('{triggers.manual_close}', '{"0": "No", "1": "Yes"}'),
    ('{graphs.graphtype}', '{"0": "Normal", "1": "Stacked", "2": "Pie", "3": "Exploded"}'),
    ('{actions.evaltype, items.evaltype}', '{"0": "And/Or", "1": "And", "2": "Or", "3": "Custom expression"}'),
    ('{maintenances.maintenance_type}', '{"0": "With data collection", "1": "No data collection"}'),
    ('{media_type.type}', '{"0": "Email", "1": "Script", "2": "SMS", "4": "Webhook", "5": "Push"}'),
    ('{scripts.type}', '{"0": "Script", "1": "IPMI", "2": "SSH", "3": "Telnet", "5": "Webhook", "6": "URL"}'),
    ('{role.type}', '{"1": "User", "2": "Admin", "3": "Super admin"}'),
    ('{rights.permission}', '{"0": "Deny", "2": "Read", "3": "Read-write"}'),
    ('{usrgrp.gui_access}', '{"0": "System default", "1": "Internal", "2": "LDAP", "3": "Disabled"}')
) known (names, codes), unnest(names::text[]) name, jsonb_each_text(codes::jsonb) one (code, word);

-- Users can rename the severities. The names are columns of config, and from 7.4 on rows of settings.
SELECT settings, json_build_array(settings) AS tables FROM (
    SELECT coalesce(to_regclass(format('%I.config', :'schema')), to_regclass(format('%I.settings', :'schema')))::text
) found (settings) \gset
LOCK TABLE :settings IN SHARE UPDATE EXCLUSIVE MODE;
@refuse-functions@
INSERT INTO words
SELECT string_to_array(name, '.'), code::text, word
FROM (SELECT to_jsonb(one.*) AS content FROM :settings one) stored, generate_series(0, 5) code,
    coalesce(content->>('severity_name_' || code),
        CASE content->>'name' WHEN 'severity_name_' || code THEN content->>'value_str' END) word,
    unnest('{triggers.priority, sysmaps.severity_min, lld_override_opseverity.severity}'::text[]) name
WHERE word <> '';
CREATE INDEX ON words (place);
