-- Has the disk space checked before a slice, if the last check is used up or ten seconds old. CarryHistory answers
-- with the number of bytes that may be written until the next check, or ends this script.
-- Variables of psql: bytes, of the slice; rest, the bytes that are still missing; allowed; checked, the last check;
-- hour, that of a slice of history, or NULL. The chunks before it are complete, and may be compressed first.
SELECT :bytes > 0 AND (:bytes > :allowed OR clock_timestamp() > :'checked'::timestamptz + '10 s') AS is_due \gset
\if :is_due
    SELECT 'space|' || json_build_object(
        'Slice', :bytes, 'Rest', :rest, 'Next', :hour, 'Written', (SELECT coalesce(sum(rows), 0) FROM written));
    \set allowed `sh await-answer`
    SELECT clock_timestamp() AS checked \gset
\endif
SELECT :allowed - :bytes AS allowed, greatest(:rest - :bytes, 0) AS rest \gset
