# shellcheck shell=dash
# Prints why the server with the programs in $1, the configuration in $2 and the data in $3 would not start, and ends
# with 3 then. The other arguments are a call of psql that lists the errors in pg_hba.conf, if the server runs.
bin=$1 config=$2 data=$3
shift 3
# Where postgresql.conf was lost with the data directory, it comes back with the backup.
[ "$config" != "$data" ] || [ -e "$data/postgresql.conf" ] || exit 0
refuse() { printf '%s\n' "$1" && exit 3; }
said=$(LC_ALL=C "$bin/postgres" -D "$config" -C port 2>&1) || refuse "$said"
# A line with ZabbixDR's name is the fence of a run, which that run removes.
mode=$(sed -n '/ of ZabbixDR/d; s/^[[:blank:]]*\([a-z][a-z]*\).*/\1/p' "$config/start.conf" 2>/dev/null | head -n 1)
[ "$mode" != disabled ] || refuse "$config/start.conf says disabled"
said=$("$@" 2>/dev/null)
[ -z "$said" ] || refuse "$said"
