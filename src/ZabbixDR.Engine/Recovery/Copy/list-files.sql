-- The query for the files of the tables that the user has made, with their TOAST tables and indexes. It reads only the
-- catalog, and takes no lock on them. An extension may read its own tables.
-- Variables of psql: parts, the OIDs of the tables that are read; is_read, whether to list their files, or those of the
-- others.
WITH used (oid) AS (
    SELECT unnest(:'parts'::oid[])
    UNION SELECT objid FROM pg_depend
    WHERE refclassid = 'pg_extension'::regclass AND classid = 'pg_class'::regclass AND deptype = 'e'
), heaps (oid, name) AS (
    SELECT unnest(ARRAY[oid, reltoastrelid]), relname FROM pg_class
    WHERE relkind IN ('r', 'm') AND relpersistence = 'p' AND oid >= 16384 AND (oid IN (TABLE used)) = :is_read
)
SELECT pg_relation_filepath(oid) AS file, name
FROM (TABLE heaps UNION ALL SELECT indexrelid, name FROM pg_index JOIN heaps ON indrelid = oid) relations WHERE oid <> 0
