# shellcheck shell=dash
# Checks Zabbix's database on a recovered server. $1 is a folder for work files, and $2 the command line of psql. The
# other arguments are SQL. Each line of the output is a part with its answer, or "failed" with the part and the error.
set -u
errors=$1/check-errors psql=$2 schemas=$3 pages=$4 tables=$5 content=$6 unlogged=$7
# A warning of the server, such as one about a collation's version, is no part of the answer.
ask() {
    part=$1 sql=$2
    shift 2
    if answer=$(printf '%s\n' "$sql" | eval "$psql -v VERBOSITY=verbose \"\$@\"" 2>"$errors"); then
        printf '%s\n' "$answer" | sed -n "1,20s/^./$part &/p"
    else
        error=$(grep -vE '^(LOCATION|CONTEXT):' "$errors" | awk '!/^(WARNING|DETAIL|HINT):/ { begun = 1 } begun')
        printf 'failed %s %s\n' "$part" "$(printf '%s\n' "$error" | tail -n 4 | tr '\n' ' ')"
        return 1
    fi
}
in_schema() { echo "DO \$\$BEGIN PERFORM set_config('search_path', $1::regnamespace::text, false); END\$\$;"; }
hides_pages=zero_damaged_pages hides_checksums=ignore_checksum_failure

ask checksums 'SHOW data_checksums' || exit 0
# A server that pauses at its target may not have written its pages yet, and is checked again after its recovery.
ask paused 'SELECT pg_is_in_recovery()' || exit 0
if [ "$answer" = t ]; then pages=; fi
if [ -n "$pages" ]; then
    ask damage "$pages"
    ask damage "SET $hides_pages = off; SET $hides_checksums = off; $tables"
    ask unlogged "$unlogged"
fi

# Of several schemas with Zabbix's tables, take the one that a Zabbix server has reported to last.
ask schema "$schemas" || exit 0
[ -n "$answer" ] || exit 0
newest=-1 count=$(printf '%s\n' "$answer" | wc -l)
while IFS='|' read -r oid _ has_reports owner; do
    last=0
    if [ "$has_reports" = t ] && [ "$count" -gt 1 ]; then
        reports="SET lock_timeout = '3s'; COPY ha_node (lastaccess) TO STDOUT (NULL '0')"
        last=$(echo "$(in_schema "$oid") $reports" | eval "$psql" 2>/dev/null | sort -n | tail -n 1)
    fi
    if [ "${last:-0}" -gt "$newest" ]; then newest=${last:-0} schema=$oid role=$owner; fi
done <<END
$answer
END

# A superuser would run the functions that the owner has put into an index or a view. A temporary role stands in for an
# owner that may not log in, or whose settings may hide damage.
find_owner="SELECT relowner::regrole AS owner FROM pg_class WHERE relnamespace = $schema
    AND relname IN ('dbversion', 'hosts', 'items') ORDER BY relname LIMIT 1 \\gset"
ask obstacle "$find_owner
    SELECT 'limit' FROM pg_roles WHERE oid = :'owner'::regrole AND rolconnlimit = 0 UNION
    SELECT 'setting' FROM pg_db_role_setting WHERE setconfig::text ~* '$hides_pages|$hides_checksums'" || exit 0
become='' drop='DROP ROLE IF EXISTS zabbixdr_check;'
if [ -z "$role" ] || { [ -n "$answer" ] && [ -n "$pages" ]; }; then
    role=zabbixdr_check become="$find_owner
        SET ROLE :owner;"
    ask role "$find_owner
        $drop CREATE ROLE $role LOGIN IN ROLE :owner;
        ALTER ROLE $role SET $hides_pages = off; ALTER ROLE $role SET $hides_checksums = off" || exit 0
fi
ask owner "$become SELECT current_user" -U "$role"
if [ -n "$pages" ]; then ask damage "$become $tables" -U "$role"; fi
ask content "$become $(in_schema "$schema") $content" -U "$role"
if [ -n "$become" ]; then ask role "$drop"; fi
exit 0
