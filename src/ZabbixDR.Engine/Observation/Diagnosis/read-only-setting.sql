-- Where default_transaction_read_only is turned on for role $2 in database $1, and the object of the ALTER that resets
-- it. The most specific setting counts (process_settings in postinit.c). This session has a value of its own, so the
-- server's is read from its files.
SELECT place, target FROM (
    SELECT 'for ' || target AS place, target, split_part(entry, '=', 2) AS value,
        (setrole = 0)::int * 2 + (setdatabase = 0)::int AS rank, 0 AS line
    FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase,
        unnest(setconfig) entry,
        coalesce(nullif(concat_ws(' IN ', 'ROLE ' || quote_ident(rolname), 'DATABASE ' || quote_ident(datname)), ''),
            'ROLE ALL') target
    WHERE entry LIKE 'default_transaction_read_only=%'
        AND (setdatabase = 0 OR datname = $1) AND (setrole = 0 OR rolname = $2)
    UNION ALL
    SELECT 'in ' || sourcefile, CASE WHEN sourcefile LIKE '%/postgresql.auto.conf' THEN 'SYSTEM' ELSE '' END, setting,
        4, seqno
    FROM pg_file_settings WHERE lower(name) = 'default_transaction_read_only'
    ORDER BY rank, line DESC LIMIT 1) first
WHERE value ~* '^(on|t|y|1)'
