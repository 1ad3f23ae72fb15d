-- Removes from "came" what has no place in production, and prints the result as JSON. The placeholders: table; items,
-- those that exist, as an array; placed, true for a value whose partition or chunk exists, or shall be made anew.
DELETE FROM came WHERE itemid NOT IN (SELECT unnest(@items@));
WITH expired AS (DELETE FROM came WHERE NOT @placed@ RETURNING clock)
SELECT jsonb_build_object('Warning', CASE WHEN count(*) > 0 THEN format(
    'Values of @table@ that were left out: %s, from %s to %s. Their partition or chunk was dropped since.',
    count(*), to_timestamp(min(clock)), to_timestamp(max(clock))) END)
FROM expired;

-- In this order, a slice has few items and few chunks, so it is compared with few rows.
CREATE INDEX in_order ON came ((clock / 86400), itemid, clock);
ANALYZE came;
SELECT '-24856, 0, 0' AS position \gset
COMMIT AND CHAIN;
