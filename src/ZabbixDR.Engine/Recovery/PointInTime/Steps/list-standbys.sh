# shellcheck shell=dash
# Prints what shows a standby of the server with the programs in $1, the configuration in $2 and the data in $3. The other
# arguments are a call of psql that lists standbys. A stopped server has only its settings and its replication slots.
bin=$1 config=$2 data=$3
shift 3
if ! "$@" 2>/dev/null; then
    for slot in "$data"/pg_replslot/*; do
        [ ! -d "$slot" ] || echo "replication slot ${slot##*/}"
    done
fi
names=$("$bin/postgres" -D "$config" -C synchronous_standby_names 2>/dev/null)
[ -z "$names" ] || echo "synchronous_standby_names = $names"
