# shellcheck shell=dash
# Prints why the server with the programs in $1 and the configuration in $2 would not start, and ends with 3 then.
# The other arguments are a call of psql that lists the errors in pg_hba.conf, which only a running server can do.
bin=$1 config=$2
shift 2
refuse() { printf '%s\n' "$1" && exit 3; }
said=$(LC_ALL=C "$bin/postgres" -D "$config" -C port 2>&1) || refuse "$said"
# A line with ZabbixDR's name is the fence of a run, which that run removes.
mode=$(sed -n '/ of ZabbixDR/d; s/^[[:blank:]]*\([a-z][a-z]*\).*/\1/p' "$config/start.conf" 2>/dev/null | head -n 1)
[ "$mode" != disabled ] || refuse "$config/start.conf says disabled"
said=$("$@" 2>/dev/null)
[ -z "$said" ] || refuse "$said"
