-- Parts for run-parts.sql: who can log in to Zabbix. See RevokedLogins.cs. TRUNCATE and DROP write to the table's row
-- in pg_class. prepare-zabbix.sql has the same digest of a session.
SELECT name, format($$SELECT coalesce(json_agg(item), '[]') FROM (%s) _ (item)$$, replace(query, '@xids',
    $$'Xmin', own.xmin::text::bigint, 'Xmax', ARRAY[own.xmax::text::bigint,
        (SELECT xmax::text::bigint FROM pg_class WHERE oid = own.tableoid)]$$))
FROM (VALUES
    ('Accounts', $$SELECT json_build_object('Id', userid, 'Name', username, @xids,
            'Password', CASE WHEN passwd !~ '^(!|\Z)'
                THEN left(encode(sha256(convert_to(passwd, 'UTF8')), 'hex'), 16) END,
            'Role', coalesce(roleid, 0), 'RoleType', coalesce(role.type, 0),
            'Hash', CASE role.type WHEN 3 THEN passwd END,
            'IsLockedOut', passwd ~ '^!' OR coalesce(has_no_frontend, false),
            'Groups', coalesce(groups, '[]'), 'DisabledBy', coalesce(disabled_by, '[]'))
        FROM users own LEFT JOIN role USING (roleid) LEFT JOIN (
            SELECT userid, json_agg(json_build_object('Id', usrgrpid, @xids)), bool_or(gui_access = 3),
                json_agg(ARRAY[own.xmin::text::bigint, usrgrp.xmin::text::bigint]) FILTER (WHERE users_status = 1)
            FROM users_groups own JOIN usrgrp USING (usrgrpid) GROUP BY userid
        ) memberships (userid, groups, has_no_frontend, disabled_by) USING (userid)
        ORDER BY userid$$),
    ('ApiTokens', $$SELECT json_build_object('Id', tokenid, 'Name', name, 'User', userid, @xids,
            'Digest', left(encode(sha256(convert_to(token, 'UTF8')), 'hex'), 16), 'Expires', expiry,
            'Works', status = 0 AND token IS NOT NULL AND expiry > extract(epoch FROM now()))
        FROM token own, coalesce(nullif(expires_at, 0), 9223372036854775807) expiry ORDER BY tokenid$$),
    ('SecondFactors', CASE WHEN to_regclass('mfa_totp_secret') IS NULL THEN $$SELECT 1 WHERE false$$
        ELSE $$SELECT json_build_object('Id', mfa_totp_secretid, 'Name', username, 'User', userid, @xids,
            'Digest', left(encode(sha256(convert_to(totp_secret, 'UTF8')), 'hex'), 16))
        FROM mfa_totp_secret own JOIN users USING (userid) ORDER BY mfa_totp_secretid$$ END),
    -- Scripts that never log out leave millions of sessions. Those that are not listed end.
    ('Sessions', $$SELECT left(encode(sha256(convert_to(sessionid, 'UTF8')), 'hex'), 16) FROM sessions
        WHERE status = 0 ORDER BY lastaccess DESC, sessionid LIMIT 10000$$),
    -- TimescaleDB compresses the audit log after a week at the earliest. Compressed rows have no xmin.
    ('DeletedLogins', format($$SELECT json_build_object(
            'Resource', resourcetype, 'Id', resourceid, 'Xmin', xmin::text::bigint)
        FROM auditlog WHERE resourcetype IN (0, 45) AND action = 2 AND resourceid IS NOT NULL AND clock > %s$$,
        extract(epoch FROM now())::bigint - 6 * 86400))
) lists (name, query)
