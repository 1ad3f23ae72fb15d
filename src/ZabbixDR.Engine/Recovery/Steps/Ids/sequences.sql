-- The sequences whose values must not repeat, but for those of extensions. The sign makes all of them count upwards.
WITH sequences AS (
    SELECT seqrelid, format('%I.%I', nspname, relname) AS name, sign(seqincrement::numeric) AS sign,
        abs(seqincrement::numeric) AS step, CASE WHEN seqincrement > 0 THEN seqmax ELSE -seqmin::numeric END AS last
    FROM pg_sequence JOIN pg_class own ON own.oid = seqrelid JOIN pg_namespace space ON space.oid = relnamespace
    WHERE NOT seqcycle AND relpersistence <> 't'
        AND NOT EXISTS (
            SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = seqrelid AND deptype = 'e')
)
