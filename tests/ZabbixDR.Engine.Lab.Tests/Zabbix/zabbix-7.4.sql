-- What Zabbix 7.4 changes in the tables that the module uses (dbupgrade_7030.c).
CREATE TABLE settings (
    name varchar(255) PRIMARY KEY, type int NOT NULL, value_str text NOT NULL DEFAULT '',
    value_int int NOT NULL DEFAULT 0,
    value_usrgrpid bigint REFERENCES usrgrp, value_hostgroupid bigint REFERENCES hstgrp);
INSERT INTO settings (name, type, value_str)
SELECT key, 1, value #>> '{}' FROM config, jsonb_each(to_jsonb(config)) WHERE jsonb_typeof(value) = 'string';
INSERT INTO settings (name, type, value_int)
SELECT key, 2, value::int FROM config, jsonb_each(to_jsonb(config)) WHERE jsonb_typeof(value) = 'number';
DROP TABLE config;

ALTER TABLE host_discovery RENAME parent_itemid TO lldruleid;
ALTER TABLE item_discovery ADD lldruleid bigint REFERENCES items, ALTER parent_itemid DROP NOT NULL;
CREATE TABLE lld_macro_export (
    lld_macro_exportid bigint PRIMARY KEY, itemid bigint NOT NULL REFERENCES items ON DELETE CASCADE,
    lld_macro varchar(255) NOT NULL DEFAULT '', value text NOT NULL DEFAULT '');
ALTER TABLE sysmaps_links ADD indicator_type int NOT NULL DEFAULT 0, ADD itemid bigint REFERENCES items;
CREATE TABLE sysmap_link_threshold (
    linkthresholdid bigint PRIMARY KEY, linkid bigint NOT NULL REFERENCES sysmaps_links ON DELETE CASCADE,
    threshold varchar(255) NOT NULL DEFAULT '');
ALTER TABLE hosts ADD wizard_ready int NOT NULL DEFAULT 0, ADD readme text NOT NULL DEFAULT '';
CREATE TABLE hostmacro_config (
    hostmacroid bigint PRIMARY KEY REFERENCES hostmacro ON DELETE CASCADE, label varchar(255) NOT NULL DEFAULT '');
INSERT INTO hostmacro_config SELECT hostmacroid, 'Port' FROM hostmacro;
UPDATE dbversion SET mandatory = 7040000, optional = 7040000;
