# shellcheck shell=dash
# The work of a restore drill, run by root as a transient unit. A failed check does not end the drill; a failed restore or
# recovery does.
# Whether the server accepts connections is read from its postmaster.pid (PM_STATUS_READY in src/include/utils/pidfile.h):
# a connection attempt would write an error to its log.
set -eu
scratch=$1 user=$2 bin=$3 keep=$4 said=$5; shift 5
restore=$1 serve=$2 tables=$3 content=$4 amcheck=$5 stop=$6 checksums=$7 psql=$8
tell() { printf '@%s %s\n' "$1" "$(date +%s.%N)"; }
as() { eval "as_user \"\$user\" $1"; }
check() {
    tell "begin $1"
    # A warning of the server, such as one about a collation's version, is no part of the answer.
    if errors=$(as "$2" 2>&1 >"$said"); then code=0; else code=$?; printf '%s\n' "$errors" >>"$said"; fi
    tell "end $1"
    head -n 40 "$said" | sed "s/^/@said $1 /"
    echo "@code $1 $code"
}
# A server that cannot fetch a segment only says that it is missing.
tell_if_full() {
    if [ "$(df -k --output=avail -- "$scratch" | tail -n 1)" -lt 16384 ]; then
        echo "No space left on device: $scratch has no room for a WAL segment"
    fi
}
start() {
    as "$serve" &
    server=$!
    until as_user "$user" sed -n 8p "$scratch/data/postmaster.pid" 2>/dev/null | grep -q '^ready'; do
        kill -0 "$server" 2>/dev/null || { tell_if_full; exit 1; }
        sleep 0.5
    done
}
in_schema() { echo "DO \$\$BEGIN PERFORM set_config('search_path', $1::regnamespace::text, false); END\$\$"; }
# Of the schemas that find-schemas.sql lists, takes the one that a Zabbix server has reported to last.
choose_schema() {
    newest=-1
    while IFS='|' read -r oid _ has_reports owner; do
        last=0
        if [ "$has_reports" = t ]; then
            reports="-c \"SET lock_timeout = '3s'\" -c 'COPY ha_node (lastaccess) TO STDOUT (NULL \$\$0\$\$)'"
            last=$(as "$psql -c \"\$(in_schema $oid)\" $reports" </dev/null | sort -n | tail -n 1)
        fi
        if [ "${last:-0}" -gt "$newest" ]; then newest=${last:-0} schema=$oid role=$owner; fi
    done <"$said"
}
# Production goes first. With the lowest priority, a busy node would let the drill wait for hours.
renice -n 5 -p $$ >/dev/null
ionice -c 2 -n 7 -p $$ 2>/dev/null || echo "@warn the kernel gives no lower priority for input and output"
umask 077
tell 'begin restore'
as "$restore"
tell 'end restore'
tell 'begin recover'
start
tell 'end recover'
check tables "$tables"
role=
if [ "$code" = 0 ]; then choose_schema; fi
if [ -n "$role" ]; then check content "$psql -U \"\$role\" -c \"\$(in_schema $schema)\" $content"
else echo "@skip content no role can read it"
fi
if [ -z "$amcheck" ]; then :
elif [ -x "$bin/pg_amcheck" ]; then check amcheck "$amcheck"
else echo "@skip amcheck $bin/pg_amcheck is not there"
fi
as "$stop" >/dev/null
wait "$server" || :
if [ -z "$checksums" ]; then :
elif as_user "$user" "$bin/pg_controldata" -D "$scratch/data" | grep -q '^Data page checksum version: *0$'; then echo "@skip checksums the cluster has no page checksums"
else check checksums "$checksums"
fi
if [ "$keep" = yes ]; then
    start
    tell kept
    wait "$server"
fi
