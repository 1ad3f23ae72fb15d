# shellcheck shell=dash
# Prints a program that manages the data directory $1, whose postgresql.conf is in $2, and the file that shows it.
# Files also show a manager that is stopped or paused, and that would start the server again later.
data=$1 config=$2
found() { printf '%s %s\n' "$1" "$2" && exit; }
[ ! -e "$data/patroni.dynamic.json" ] || found Patroni "$data/patroni.dynamic.json"
for file in "$data/postgresql-auto-failover.conf" "$config/postgresql-auto-failover.conf"; do
    [ ! -e "$file" ] || found pg_auto_failover "$file"
done
# The packages of repmgr install a file in which every line is a comment. Only repmgrd needs the library.
for file in /etc/repmgr.conf /etc/repmgr/*.conf /etc/repmgr/*/*.conf "$HOME/repmgr.conf" "$config/repmgr.conf"; do
    [ -e "$file" ] || continue
    named=$(sed -n "s/^[[:blank:]]*data_directory[[:blank:]]*=[[:blank:]]*'\{0,1\}\([^'#]*[^'#[:blank:]]\).*/\1/p" "$file" 2>/dev/null)
    [ -z "$named" ] || [ "$(readlink -m -- "$named")" != "$(readlink -m -- "$data")" ] || found repmgr "$file"
done
for file in "$config/postgresql.conf" "$config"/conf.d/*.conf "$data/postgresql.auto.conf"; do
    ! grep -qsiE '^[[:blank:]]*shared_preload_libraries[^#]*repmgr' -- "$file" || found repmgr "$file"
done
# Only its own account can read Pacemaker's configuration.
[ ! -d /var/lib/pacemaker ] || ! getent passwd hacluster >/dev/null || echo Pacemaker
