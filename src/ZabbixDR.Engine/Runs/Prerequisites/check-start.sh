# shellcheck shell=dash
# Prints why the server with the programs in $1, the configuration in $2 and the data in $3 would not start, and ends
# with 3 then. The other arguments are a call of psql that lists the errors in pg_hba.conf, if the server runs.
bin=$1 config=$2 data=$3
shift 3
# Where postgresql.conf was lost with the data directory, it comes back with the backup.
[ "$config" != "$data" ] || [ -e "$data/postgresql.conf" ] || exit 0
refuse() { printf '%s\n' "$1" && exit 3; }
# The service's unit may allow a larger stack, and PostgreSQL refuses a max_stack_depth above the limit.
ulimit -s "$(ulimit -H -s)"
said=$(LC_ALL=C "$bin/postgres" -D "$config" -C port 2>&1) || refuse "$said"
# -C ends before the server loads its libraries and its certificate.
setting() { "$bin/postgres" -D "$config" -C "$1" 2>/dev/null; }
# shellcheck disable=SC2016 # This is PostgreSQL's variable.
if [ "$(setting dynamic_library_path)" = '$libdir' ] && libraries=$("$bin/pg_config" --pkglibdir 2>/dev/null); then
    for name in $(setting shared_preload_libraries | tr ',"' '  '); do
        case $name in */*) continue ;; esac
        [ -e "$libraries/$name" ] || [ -e "$libraries/$name.so" ] || refuse "the preloaded library $name is not installed"
    done
fi
# Since PostgreSQL 19, entries in pg_hosts.conf replace these settings (be_tls_init in be-secure-openssl.c).
has_hosts() { [ "$(setting ssl_sni)" = on ] && grep -qsvE '^[[:space:]]*(#|$)' -- "$(setting hosts_file)"; }
if [ "$(setting ssl)" = on ] && ! has_hosts; then
    for file in "$(setting ssl_cert_file)" "$(setting ssl_key_file)"; do
        case $file in /*) [ -r "$file" ] || refuse "ssl is on, but $file cannot be read" ;; esac
    done
fi
# Only a running server can check pg_hba.conf. An empty or garbled file is found without one.
hba=$(setting hba_file)
if [ -e "$hba" ] || [ "${hba%/*}" != "$data" ]; then
    [ -r "$hba" ] || refuse "$hba cannot be read"
    said=$(tr '\000' '?' <"$hba" | LC_ALL=C awk -v file="$hba" '
        !joined && !/^[ \t\r]*(#|$)/ {
            if ($1 !~ /^"?(local|host|include|[@\\])/) { print "line " NR " of " file " is not a valid entry"; exit }
            entries++
        }
        { joined = /\\\r?$/; last = NR }
        END { if (!entries && last == NR) print file " contains no entries" }')
    [ -z "$said" ] || refuse "$said"
fi
# A line with ZabbixDR's name is the fence of a run, which that run removes.
mode=$(sed -n '/ of ZabbixDR/d; s/^[[:blank:]]*\([a-z][a-z]*\).*/\1/p' "$config/start.conf" 2>/dev/null | head -n 1)
[ "$mode" != disabled ] || refuse "$config/start.conf says disabled"
said=$("$@" 2>/dev/null)
[ -z "$said" ] || refuse "$said"
