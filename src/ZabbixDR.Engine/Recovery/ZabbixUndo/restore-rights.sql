-- Calculates the user rights of now. Zabbix 7.0 and later keep them: each host has a set of host groups (hgset), each
-- user who is no super admin a set of user groups (ugset), and each pair of sets a permission. The frontend does the
-- same (updateHgSets in CHostGeneral.php, updateUgSets in CUser.php).
SELECT :'has_sets' AND EXISTS (
    SELECT FROM restored WHERE relname IN ('hosts_groups', 'rights', 'users_groups', 'users', 'role')) AS is_outdated,
    EXISTS (SELECT FROM restored WHERE relname IN ('users_groups', 'users', 'role')) AS has_users \gset
\if :is_outdated
SELECT json_agg(format('%I.%I', :'schema', name)) AS tables,
    string_agg(format('%I.%I', :'schema', name), ', ') AS locked
FROM unnest(ARRAY['hgset', 'hgset_group', 'host_hgset', 'permission', 'ugset_group', 'rights']
    || CASE WHEN :'has_users' THEN ARRAY['ugset', 'user_ugset', 'users_groups', 'users', 'role'] END) name \gset
LOCK TABLE :locked IN SHARE ROW EXCLUSIVE MODE;
@refuse-functions@

\set sets hgset
\set parts hgset_group
\set owners host_hgset
\set set_key hgsetid
\set part_key groupid
\set owner_key hostid
INSERT INTO members
SELECT hostid AS owner, groupid AS part
FROM (SELECT DISTINCT (content->>'hostid')::bigint FROM restored WHERE relname = 'hosts_groups') touched (hostid)
    LEFT JOIN :"schema".hosts_groups USING (hostid)
WHERE groupid IS NULL OR hostid IN (SELECT hostid FROM :"schema".hosts WHERE flags & 2 = 0);
@assign-sets@

\if :has_users
\set sets ugset
\set parts ugset_group
\set owners user_ugset
\set set_key ugsetid
\set part_key usrgrpid
\set owner_key userid
INSERT INTO members
SELECT users.userid AS owner, usrgrpid AS part
FROM :"schema".users LEFT JOIN :"schema".role USING (roleid)
    LEFT JOIN :"schema".users_groups ON users_groups.userid = users.userid AND role.type <> 3;
@assign-sets@
\endif

-- The highest permission counts, except that 0 denies access.
INSERT INTO granted
SELECT hgsetid, ugsetid, max(permission) AS permission
FROM :"schema".hgset_group JOIN :"schema".rights ON id = hgset_group.groupid
    JOIN :"schema".ugset_group ON usrgrpid = rights.groupid
GROUP BY hgsetid, ugsetid HAVING min(permission) > 0;
ANALYZE granted;
DELETE FROM :"schema".permission now WHERE NOT EXISTS (
    SELECT FROM granted WHERE (hgsetid, ugsetid, permission) = (now.hgsetid, now.ugsetid, now.permission));
INSERT INTO :"schema".permission
SELECT row.* FROM granted, jsonb_populate_record(NULL:: :"schema".permission, to_jsonb(granted)) row
ON CONFLICT DO NOTHING;
\endif
