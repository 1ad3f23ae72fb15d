# shellcheck shell=dash disable=SC2154
# The work of a restore drill, run by root as a transient unit. A failed check does not end the drill; a failed restore or
# recovery does. It follows temporary-server.sh.
# DrillScript.cs sets the variables. restore, serve, stop and admit are quoted commands for the database's user. So are
# the checks commit, data, amcheck and checksums, which are empty if they are skipped.
set -eu
tell() { printf '@%s %s\n' "$1" "$(date +%s.%N)"; }
as() { eval "as_user \"\$user\" $1"; }
check() {
    tell "begin $1"
    # A warning of the server, such as one about a collation's version, is no part of the answer.
    if errors=$(as "$2" 2>&1 >"$said"); then code=0; else code=$?; printf '%s\n' "$errors" >>"$said"; fi
    tell "end $1"
    head -n 41 "$said" | sed "41s/.*/(further lines are left out)/; s/^/@said $1 /"
    echo "@code $1 $code"
}
# A server that cannot fetch a segment only says that it is missing.
tell_if_full() {
    segment=$(as_user "$user" "$bin/pg_controldata" -D "$scratch/data" | sed -n 's/^Bytes per WAL segment: *//p')
    if [ "$(df --block-size=1 --output=avail -- "$scratch" | tail -n 1)" -lt "${segment:-0}" ]; then
        echo "No space left on device: $scratch has no room for a WAL segment"
    fi
}
start() {
    start_server "$user" "$scratch/data" as "$serve"
    await_server || { tell_if_full; exit 1; }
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
if [ -n "$commit" ]; then check commit "$commit"; fi
check data "$data"
if [ -z "$amcheck" ]; then :
elif [ -x "$bin/pg_amcheck" ]; then check amcheck "$amcheck"
else echo "@skip amcheck $bin/pg_amcheck is not there"
fi
as "$stop" >/dev/null
wait "$server" || :
if [ -z "$checksums" ]; then :
elif as_user "$user" "$bin/pg_controldata" -D "$scratch/data" | grep -q '^Data page checksum version: *0$'; then echo "@skip checksums the database has no page checksums"
else check checksums "$checksums"
fi
# Zabbix changes the copy, so it comes after the other checks.
if [ "$with_zabbix" = yes ]; then start_zabbix; fi
if [ "$keep" = yes ]; then
    start
    as "$admit" || :
    tell kept
    wait "$server"
fi
