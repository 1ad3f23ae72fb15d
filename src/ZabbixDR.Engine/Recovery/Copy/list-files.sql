-- The query for the files of the tables that the user has made, with their TOAST tables and indexes. It reads only the
-- catalog, and takes no lock on them. A table is read with its partitions and chunks. TimescaleDB keeps compressed rows
-- in tables that inherit from nothing, so all of these count if any chunk does. An extension may read its own tables.
-- Variables of psql: wanted, a condition on pg_class for the tables that are read; is_read, whether to list their
-- files, or those of the others.
WITH RECURSIVE family (oid, is_chunk) AS (
    SELECT oid, FALSE FROM pg_class WHERE relkind IN ('r', 'p') AND (:wanted)
    UNION SELECT inhrelid, NOT relispartition
    FROM family JOIN pg_inherits ON inhparent = family.oid JOIN pg_class ON pg_class.oid = inhrelid
), used (oid) AS (
    SELECT oid FROM family
    UNION SELECT attrelid FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid
    WHERE typname = 'compressed_data' AND EXISTS (SELECT FROM family WHERE is_chunk)
    UNION SELECT objid FROM pg_depend
    WHERE refclassid = 'pg_extension'::regclass AND classid = 'pg_class'::regclass AND deptype = 'e'
), heaps (oid, name) AS (
    SELECT unnest(ARRAY[oid, reltoastrelid]), relname FROM pg_class
    WHERE relkind IN ('r', 'm') AND relpersistence = 'p' AND oid >= 16384 AND (oid IN (TABLE used)) = :is_read
)
SELECT pg_relation_filepath(oid) AS file, name
FROM (TABLE heaps UNION ALL SELECT indexrelid, name FROM pg_index JOIN heaps ON indrelid = oid) relations WHERE oid <> 0
