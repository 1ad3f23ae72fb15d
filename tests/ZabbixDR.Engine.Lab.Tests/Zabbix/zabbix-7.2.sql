-- Zabbix 7.2 changes only indexes (dbupgrade_7010.c).
CREATE INDEX IF NOT EXISTS hosts_9 ON hosts (uuid);
CREATE INDEX IF NOT EXISTS items_10 ON items (uuid);
UPDATE dbversion SET mandatory = 7020000, optional = 7020000;
