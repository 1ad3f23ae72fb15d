# shellcheck shell=dash disable=SC2154
# The part of a drill that starts a Zabbix server on the copy. It follows isolate-zabbix.sh, and uses the variables and
# functions of drill.sh. ZabbixStart.cs sets these variables:
#   zabbix_unit, drill_unit       the units of Zabbix and of the drill
#   program, memory, settings     Zabbix's program, its limit in bytes, and its configuration
#   host_sockets, socket          the folder of production's socket, and the socket of the copy
#   superuser_psql, query_psql    quoted commands; a query must follow the second one
#   role                          Zabbix's role; empty if a vault has its name
#   set_search_path, silence_sql  the SQL before each query, and silence-zabbix.sql

say() { cut -c 1-2000 | sed "s/^/@said $1 /"; }
query() { set -- "$set_search_path $1" -q -U "$role"; eval "as_user \"\$user\" $query_psql \"\$@\""; }
measure() {
    query 'SELECT mandatory, pg_current_wal_insert_lsn(), pg_database_size(current_database()) FROM dbversion' | say "$1"
}
logged() { grep -qs -- "$1" "$work/zabbix.log"; }
is_running() { kill -0 "$zabbix" 2>/dev/null && is_server_running; }

# What Zabbix writes may fire the user's triggers, and they may call another server. So PostgreSQL gets no network
# either, and does not see the sockets of this host.
start_alone() {
    # shellcheck disable=SC2016 # The inner shell expands these.
    set -- unshare --net --mount sh -ec 'keep=$1; for folder in /run /tmp "$2"; do
        case $keep/ in "$folder"/*) ;; *) [ ! -d "$folder" ] || mount -t tmpfs -o ro none "$folder" ;; esac
        done; shift 2; exec "$@"' sh "$scratch" "$host_sockets" \
        setpriv "--reuid=$user" "--regid=$(id -g -- "$user")" --init-groups
    eval "set -- \"\$@\" $serve -c unix_socket_permissions=0777"
    start_server "$user" "$scratch/data" "$@" >"$work/postgres.log" 2>&1
    await_server || { tail -n 3 "$work/postgres.log" >"$said"; return 1; }
}

# Whoever has the socket could otherwise log in as the superuser, so only Zabbix's role is trusted. If a vault has
# the name of that role, the owner of the tables stands in.
admit_zabbix() {
    if [ -z "$role" ]; then
        as "$admit" || return
        role=$(echo "SELECT pg_get_userbyid(relowner) FROM pg_class WHERE relname = 'dbversion' ORDER BY oid LIMIT 1" |
            as "$superuser_psql")
    fi
    printf 'local all "%s" trust\nlocal all all peer\n' "$(printf %s "$role" | sed 's/"/""/g')" |
        as_user "$user" tee "${socket%/*}/hba.conf" >/dev/null
    as "$superuser_psql -c 'SELECT pg_reload_conf()'" >/dev/null
}

# "server #0 started" comes before the configuration is loaded, and a small cache can still end the server then.
follow_zabbix() {
    local shown progress seconds
    shown=
    until logged 'started \[history syncer'; do
        if ! is_running || logged 'database is down'; then return 1; fi
        progress=$(grep -so 'completed [0-9]*% of database upgrade' "$work/zabbix.log" | tail -n 1)
        [ "$progress" = "$shown" ] || echo "@progress Zabbix has $progress"
        shown=$progress
        sleep 0.5
    done
    seconds=0 stored=${items:+f}
    while [ "$seconds" -lt 10 ] || { [ "$stored" = f ] && [ "$seconds" -lt 60 ]; }; do
        sleep 2
        is_running || return 1
        seconds=$((seconds + 2)) new="WHERE itemid IN ($items) AND clock BETWEEN $since AND $(date +%s)"
        [ "$stored" != f ] || stored=$(query "SELECT EXISTS (SELECT FROM history $new) OR EXISTS (SELECT FROM history_uint $new)")
    done
    echo "@said stored $stored"
}

run_zabbix() {
    since=$(date +%s)
    isolated "$work" "$zabbix_unit" "$program" -f "$host_sockets" -p "BindsTo=$drill_unit" -p "MemoryMax=$memory" \
        -p MemorySwapMax=0 -p "BindReadOnlyPaths=$socket:/drill/${socket##*/}" "--setenv=SETTINGS=DBUser=$role
$settings" 2>"$said" &
    zabbix=$!
    if follow_zabbix; then code=0; else code=1; fi
    systemctl stop -- "$zabbix_unit" 2>/dev/null || :
    wait "$zabbix" || :
    if ! logged '^isolated$'; then cat -- "$work/zabbix.log" >>"$said" 2>/dev/null; return 1; fi
    # Without a network, the server logs a line for nearly each item. Only its errors count once it runs.
    start=$(awk '/ started \[history syncer/ { exit } END { print NR }' "$work/zabbix.log")
    awk -v start="$start" '(NR > start - 300 && NR <= start && !/ started \[/) ||
        (/\[Z300|please increase|Got signal|database upgrade f|automatic database/ && n++ < 50)' "$work/zabbix.log" | say zabbix
    measure after
    echo "@code zabbix $code"
}

start_zabbix() {
    work=${said%/*}
    tell 'begin zabbix'
    if ! has_memory "$memory"; then echo 'the node no longer has the memory for it' | say unstarted
    elif ! start_alone; then say unstarted <"$said"
    else
        if admit_zabbix 2>"$said" && items=$(query "$silence_sql" 2>"$said"); then
            measure before
            run_zabbix || say unstarted <"$said"
        else say unprepared <"$said"
        fi
        as "$stop" >/dev/null || :
        wait "$server" || :
        echo 'local all all trust' | as_user "$user" tee "${socket%/*}/hba.conf" >/dev/null
    fi
    tell 'end zabbix'
}
