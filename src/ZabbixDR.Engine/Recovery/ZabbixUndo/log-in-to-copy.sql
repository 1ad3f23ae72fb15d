-- Connects as the owner of Zabbix's tables: a superuser who plans a query would run that role's functions. A standby
-- cannot admit an owner who may not log in. There, a member of the owner reads, if it has no access to the host.
-- Variables of psql: namespace, the OID of Zabbix's schema; admit, the statement that admits the owner; missing, the
-- error if nobody can read.
SELECT :'admit' WHERE NOT pg_is_in_recovery() \gexec
SELECT coalesce((
    SELECT rolname FROM pg_class, pg_roles login
    WHERE relnamespace = :namespace AND relname = 'dbversion' AND rolcanlogin AND rolname !~ '[[:cntrl:]]'
        AND (login.oid = relowner OR pg_has_role(login.oid, relowner, 'USAGE') AND NOT EXISTS (
            SELECT FROM pg_roles strong
            WHERE (rolsuper OR rolname ~ '^pg_\w+_server_') AND pg_has_role(login.oid, strong.oid, 'MEMBER')))
    ORDER BY login.oid <> relowner, login.oid LIMIT 1), '') AS reader \gset
SELECT format('DO %L', format('BEGIN RAISE EXCEPTION ''%%'', %L; END', :'missing')) WHERE :'reader' = '' \gexec
\connect -reuse-previous=on - :"reader"
