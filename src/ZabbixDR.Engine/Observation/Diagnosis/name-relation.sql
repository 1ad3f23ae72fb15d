-- Names the relation that has file node $2 in tablespace $1, and the table of which it is an index, the TOAST table, a
-- partition or a chunk.
SELECT pg_describe_object('pg_class'::regclass, found, 0)
    || coalesce(' (a part of ' || pg_describe_object('pg_class'::regclass, coalesce(
        (SELECT indrelid FROM pg_index WHERE indexrelid = found),
        (SELECT min(oid) FROM pg_class WHERE reltoastrelid = found),
        (SELECT min(inhparent) FROM pg_inherits WHERE inhrelid = found)), 0) || ')', '')
FROM pg_filenode_relation($1::text::bigint::oid, $2::text::bigint::oid) found
WHERE found IS NOT NULL
