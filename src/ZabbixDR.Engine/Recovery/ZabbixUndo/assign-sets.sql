-- Gives hosts or users the set of their groups, and removes the sets that nobody has any more. The temporary table
-- "members" has a row for each of their groups, or one without a group. Whole rows are inserted, so that no default of
-- the owner is computed. Variables of psql: the tables sets, parts and owners, and the key of each.
INSERT INTO hashes
SELECT owner, encode(sha256(string_agg(part::text, '|' ORDER BY part)::bytea), 'hex') AS hash
FROM members GROUP BY owner;
INSERT INTO new_sets
SELECT last + row_number() OVER () AS id, hash, min(owner) AS owner
FROM hashes, greatest(
    (SELECT coalesce(max(:"set_key"), 0) FROM :"schema".:"sets"),
    (SELECT max(nextid) FROM :"schema".ids WHERE table_name = :'sets')) last
WHERE hash IS NOT NULL AND hash NOT IN (SELECT hash FROM :"schema".:"sets") GROUP BY hash, last;
ANALYZE members, hashes, new_sets;
INSERT INTO :"schema".:"sets"
SELECT row.* FROM new_sets,
    jsonb_populate_record(NULL:: :"schema".:"sets", jsonb_build_object(:'set_key', id, 'hash', hash)) row;
INSERT INTO :"schema".:"parts"
SELECT row.* FROM new_sets JOIN members USING (owner),
    jsonb_populate_record(NULL:: :"schema".:"parts", jsonb_build_object(:'set_key', id, :'part_key', part)) row;
DELETE FROM :"schema".:"owners" WHERE :"owner_key" IN (SELECT owner FROM hashes);
INSERT INTO :"schema".:"owners"
SELECT row.* FROM (
        SELECT owner, min(:"set_key") AS id FROM hashes JOIN :"schema".:"sets" USING (hash) GROUP BY owner) new,
    jsonb_populate_record(NULL:: :"schema".:"owners", jsonb_build_object(:'set_key', id, :'owner_key', owner)) row;
UPDATE :"schema".ids SET nextid = greatest(nextid, (SELECT max(id) FROM new_sets)) WHERE table_name = :'sets';

-- Zabbix cannot delete a group that is a part of such a set.
DELETE FROM :"schema".:"parts" WHERE :"set_key" NOT IN (SELECT :"set_key" FROM :"schema".:"owners");
DELETE FROM :"schema".:"sets" WHERE :"set_key" NOT IN (SELECT :"set_key" FROM :"schema".:"owners");
TRUNCATE members, hashes, new_sets;
