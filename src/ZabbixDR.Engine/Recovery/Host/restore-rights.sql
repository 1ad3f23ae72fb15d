-- Gives the hosts that are back in a group the user rights of now. Zabbix 7.0 and later keep them calculated: a set of
-- host groups (hgset) has a permission for each set of user groups (ugset). The frontend does the same for a new host
-- (CHostGeneral.php, updateHgSets).
SELECT to_regclass(format('%I.hgset', :'schema')) IS NOT NULL AS has_sets \gset
\if :has_sets
LOCK TABLE :"schema".hgset, :"schema".hgset_group, :"schema".host_hgset, :"schema".permission,
    :"schema".ugset_group, :"schema".rights IN SHARE ROW EXCLUSIVE MODE;
SELECT json_agg(format('%I.%I', :'schema', name)) AS tables
FROM unnest(ARRAY['hgset', 'hgset_group', 'host_hgset', 'permission', 'ugset_group', 'rights']) name \gset
@refuse-functions@

CREATE TEMP TABLE host_sets ON COMMIT DROP AS
SELECT hostid, encode(sha256(string_agg(groupid::text, '|' ORDER BY groupid)::bytea), 'hex') AS hash
FROM :"schema".hosts_groups
WHERE hostid IN (SELECT (content->>'hostid')::bigint FROM restored WHERE relname = 'hosts_groups') GROUP BY hostid;
DELETE FROM :"schema".host_hgset WHERE hostid IN (SELECT hostid FROM host_sets);
CREATE TEMP TABLE new_sets ON COMMIT DROP AS
SELECT last + row_number() OVER () AS hgsetid, hash, min(hostid) AS hostid
FROM host_sets, (SELECT coalesce(max(hgsetid), 0) AS last FROM :"schema".hgset) known
WHERE hash NOT IN (SELECT hash FROM :"schema".hgset) GROUP BY hash, last;

-- Whole rows, so that no default of the owner is computed.
INSERT INTO :"schema".hgset
SELECT row.* FROM new_sets, jsonb_populate_record(NULL:: :"schema".hgset, to_jsonb(new_sets)) row;
INSERT INTO :"schema".hgset_group
SELECT row.* FROM (SELECT hgsetid, groupid FROM new_sets JOIN :"schema".hosts_groups USING (hostid)) new,
    jsonb_populate_record(NULL:: :"schema".hgset_group, to_jsonb(new)) row;
INSERT INTO :"schema".host_hgset
SELECT row.* FROM (
        SELECT hostid, min(hgsetid) AS hgsetid FROM host_sets JOIN :"schema".hgset USING (hash) GROUP BY hostid) new,
    jsonb_populate_record(NULL:: :"schema".host_hgset, to_jsonb(new)) row;

-- The highest permission counts, except that 0 denies access.
INSERT INTO :"schema".permission
SELECT row.* FROM (
        SELECT hgsetid, ugsetid, max(permission) AS permission
        FROM new_sets JOIN :"schema".hgset_group USING (hgsetid) JOIN :"schema".rights ON id = hgset_group.groupid
            JOIN :"schema".ugset_group ON usrgrpid = rights.groupid
        GROUP BY hgsetid, ugsetid HAVING min(permission) > 0) new,
    jsonb_populate_record(NULL:: :"schema".permission, to_jsonb(new)) row;
UPDATE :"schema".ids SET nextid = greatest(nextid, (SELECT max(hgsetid) FROM :"schema".hgset))
WHERE table_name = 'hgset';
\endif
