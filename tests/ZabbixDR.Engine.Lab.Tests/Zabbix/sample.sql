-- A small configuration in the schema of Zabbix 7.0: a template, two hosts that inherit from it, and two users.
INSERT INTO dbversion VALUES (1, 7000000, 7000000) ON CONFLICT DO NOTHING;
INSERT INTO config (configid, hk_history_global) VALUES (1, 1);
INSERT INTO hstgrp (groupid, name, type) VALUES (1, 'Web', 0), (2, 'Mail', 0);
INSERT INTO hosts (hostid, host, name, status)
VALUES (10, 'Linux', 'Linux', 3), (11, 'web01', 'web01', 0), (12, 'web02', 'web02', 0);
INSERT INTO hosts_groups (hostgroupid, hostid, groupid) VALUES (1, 11, 1), (2, 12, 1);
INSERT INTO hosts_templates (hosttemplateid, hostid, templateid) VALUES (1, 11, 10), (2, 12, 10);
INSERT INTO host_tag (hosttagid, hostid, tag, value) VALUES (1, 11, 'rack', '7');
INSERT INTO hostmacro (hostmacroid, hostid, macro, value) VALUES (1, 11, '{$PORT}', '80');
INSERT INTO items (itemid, hostid, name, key_, type, value_type, templateid)
VALUES (100, 10, 'load', 'load', 2, 3, NULL),
    (101, 11, 'load', 'load', 2, 3, 100), (102, 12, 'load', 'load', 2, 3, 100);
INSERT INTO item_rtdata (itemid) VALUES (101), (102);
INSERT INTO triggers (triggerid, description, expression, value) VALUES (201, 'high load', '{301}>5', 1);
INSERT INTO functions (functionid, itemid, triggerid, name, parameter) VALUES (301, 101, 201, 'last', '$');
INSERT INTO history_uint (itemid, clock, value, ns) VALUES (101, 1700000000, 9, 0), (102, 1700000000, 1, 0);

INSERT INTO role (roleid, name, type) VALUES (1, 'User role', 1), (3, 'Super admin role', 3);
INSERT INTO usrgrp (usrgrpid, name) VALUES (7, 'Operators');
INSERT INTO users (userid, username, passwd, roleid) VALUES (1, 'Admin', 'hash 1', 3), (2, 'anna', 'hash 2', 1);
INSERT INTO users_groups (id, usrgrpid, userid) VALUES (1, 7, 1), (2, 7, 2);
INSERT INTO sessions (sessionid, userid) VALUES ('of anna', 2);
INSERT INTO rights (rightid, groupid, permission, id) VALUES (1, 7, 2, 1);
INSERT INTO hgset VALUES (1, encode(sha256('1'), 'hex'));
INSERT INTO hgset_group VALUES (1, 1);
INSERT INTO host_hgset VALUES (11, 1), (12, 1);
INSERT INTO ugset VALUES (1, encode(sha256('7'), 'hex'));
INSERT INTO ugset_group VALUES (1, 7);
INSERT INTO user_ugset VALUES (2, 1);
INSERT INTO permission VALUES (1, 1, 2);
DELETE FROM changelog;
