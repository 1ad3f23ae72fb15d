# shellcheck shell=dash
# Makes the directories of a restore drill. It first removes what an earlier drill left behind, for example after a power
# failure. What it prints is a warning.
set -eu
scratch=$1 user=$2; shift 2
# Another drill has its directory before its unit runs, and its operator reads what it said after it has ended.
is_old() { [ -d "$old" ] && [ -z "$(find "$old" -maxdepth 1 -mmin -1)" ]; }
over() { case $(systemctl show --property=ActiveState --value -- "$1.service") in inactive|failed) is_old ;; *) return 1 ;; esac; }
for old in "${scratch%/*}"/zabbixdr-drill-*; do
    id=${old##*/zabbixdr-drill-}
    if over "zabbixdr-$id-drill"; then remove "$old" "/var/lib/zabbixdr/server-$id" || echo "what is left of drill $id could not be removed"; fi
    # A copy that a command reads waits for that command to end it, also if PowerShell was killed.
    if [ -e "$old/read.sql" ] && is_old; then
        echo "Another temporary copy takes disk space on $(uname -n). If no command uses it any more, run there: sudo systemctl stop zabbixdr-$id-drill.service"
    fi
done
for old in /var/lib/zabbixdr/units/zabbixdr-*-drill; do
    if over "${old##*/}"; then remove "$old"; fi
done
make_folder "$scratch" "$user" 0700
as_owner "$scratch" mkdir -m 0700 -- "$scratch/data" "$scratch/tablespaces" "$scratch/lock"
exec "$@"
