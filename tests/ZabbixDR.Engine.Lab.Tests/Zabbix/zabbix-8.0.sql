-- What Zabbix 8.0 changes in the tables that the module uses (dbupgrade_7050.c).
CREATE TABLE history_json (
    itemid bigint, clock int DEFAULT 0, ns int DEFAULT 0, value jsonb NOT NULL, PRIMARY KEY (itemid, clock, ns));
INSERT INTO history_json VALUES (101, 1700000000, 0, '{"load": 9}');

CREATE TABLE host_template_cache (
    hostid bigint REFERENCES hosts ON DELETE CASCADE, link_hostid bigint REFERENCES hosts ON DELETE CASCADE,
    PRIMARY KEY (hostid, link_hostid));
INSERT INTO host_template_cache SELECT hostid, hostid FROM hosts UNION SELECT hostid, templateid FROM hosts_templates;
CREATE TABLE item_template_cache (
    itemid bigint REFERENCES items ON DELETE CASCADE, link_hostid bigint REFERENCES hosts ON DELETE CASCADE,
    PRIMARY KEY (itemid, link_hostid));
INSERT INTO item_template_cache SELECT itemid, hostid FROM items
UNION SELECT own.itemid, original.hostid FROM items own JOIN items original ON original.itemid = own.templateid;

-- Database triggers make the housekeeper's tasks.
DROP TABLE housekeeper;
CREATE TABLE housekeeper (housekeeperid bigserial PRIMARY KEY, object int NOT NULL, objectid bigint NOT NULL);
CREATE FUNCTION add_task() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO housekeeper (object, objectid) VALUES (TG_ARGV[0]::int, (to_jsonb(old)->>TG_ARGV[1])::bigint);
    RETURN old;
END $$;
CREATE TRIGGER items_task BEFORE DELETE ON items FOR EACH ROW EXECUTE FUNCTION add_task(0, 'itemid');
CREATE TRIGGER triggers_task BEFORE DELETE ON triggers FOR EACH ROW EXECUTE FUNCTION add_task(1, 'triggerid');
CREATE TRIGGER services_task BEFORE DELETE ON services FOR EACH ROW EXECUTE FUNCTION add_task(2, 'serviceid');
CREATE TRIGGER dhosts_task BEFORE DELETE ON dhosts FOR EACH ROW EXECUTE FUNCTION add_task(3, 'dhostid');
CREATE TRIGGER dservices_task BEFORE DELETE ON dservices FOR EACH ROW EXECUTE FUNCTION add_task(4, 'dserviceid');

CREATE TABLE trigger_rtdata (
    triggerid bigint PRIMARY KEY REFERENCES triggers ON DELETE CASCADE, value int NOT NULL DEFAULT 0,
    state int NOT NULL DEFAULT 0, lastchange int NOT NULL DEFAULT 0, error varchar(2048) NOT NULL DEFAULT '');
INSERT INTO trigger_rtdata SELECT triggerid, value, state, lastchange, error FROM triggers;
ALTER TABLE triggers DROP value, DROP state, DROP lastchange, DROP error;
ALTER TABLE items ADD query text NOT NULL DEFAULT '{}', ADD storage_mode int NOT NULL DEFAULT 0;
UPDATE dbversion SET mandatory = 8000000, optional = 8000000;
