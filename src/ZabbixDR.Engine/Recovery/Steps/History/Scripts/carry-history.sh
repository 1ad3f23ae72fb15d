# shellcheck shell=dash
# Opens a kept data directory read-only, and runs carry-history.sql on the primary. The server ends with this script.
# Arguments: the folder with the scripts; the data; the connections to it and to the primary; the server's command.
# It follows temporary-server.sh.
set -eu
scripts=$1 data=$2 primary=$4 server=
export KEPT="$3"
shift 4
[ -f "$data/global/pg_control" ] || { echo "$data has no database" >&2; exit 1; }
exec 8<"$data"
flock -w 10 8 || exit 9
cd "$scripts"
# shellcheck disable=SC2016 # The file's own shell expands them.
echo 'exec psql -XAtq -v ON_ERROR_STOP=1 -d "$KEPT" -c "SET jit = off" -f use-compression.sql \
    -f "${1:-question.sql}"' >ask-kept
# The answer is the target of a link, which appears at once. The wait ends if this folder is removed.
echo 'until readlink answer; do [ -e ask-kept ] || exit; sleep 0.05; done; rm answer' >await-answer

end() {
    trap '' HUP INT TERM PIPE
    if [ -n "$server" ]; then
        kill -s INT "$server" 2>/dev/null || :
        wait "$server" || :
    fi
    # The data of a former standby has an empty file of its own.
    if grep -qs zabbixdr "$data/standby.signal"; then rm -- "$data/standby.signal"; fi
}
trap end EXIT
trap 'exit 1' HUP INT TERM PIPE

# As a standby without a source of WAL, the server takes no writes, begins no timeline, and starts no extension's job.
[ -e "$data/standby.signal" ] || echo zabbixdr >"$data/standby.signal"
start_server '' "$data" "$@" >server.log 2>&1
# Data that was not shut down cleanly replays its WAL first. That gets half an hour.
keep_waiting() {
    [ "$1" -le 3600 ] || return 1
    if [ $(($1 % 30)) -eq 0 ]; then
        echo "progress||Waiting for PostgreSQL on the kept data: $(grep LOG: server.log | tail -n 1)"
    fi
}
await_server keep_waiting || { echo "PostgreSQL does not start on it: $(tail -n 3 server.log)" >&2; exit 1; }

# An attempt that was interrupted may have written values that Zabbix does not know yet.
unfinished=$data/zabbixdr.history-unfinished
if [ -e "$unfinished" ]; then was_unfinished=true; else was_unfinished=false; fi
: >>"$unfinished"
psql -XAtq -v ON_ERROR_STOP=1 -v "was_unfinished=$was_unfinished" -v "unfinished=$unfinished" \
    -v "reached=$(cat -- "$unfinished")" -d "$primary" -f settings.sql -f carry-history.sql
: >"$data/zabbixdr.history-carried"
if [ -e finished ]; then rm -- "$unfinished"; fi
